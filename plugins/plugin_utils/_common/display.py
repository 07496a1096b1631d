# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Keeps long results off the terminal, and keeps progress lines out of JSON output.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible import constants
from ansible.utils.display import Display

from ...module_utils._input.secrets import printable

FULL_VERBOSITY = 3
"""The number of -v from which the terminal shows the whole result."""


def quiet(result: dict[str, Any], verbosity: int) -> dict[str, Any]:
    """Mark a result so that with one or two -v the terminal shows only how the task ended.

    Events, ``register`` and the output of a failure still have the whole result.
    """
    return result if verbosity >= FULL_VERBOSITY else {**result, "_ansible_verbose_override": True}


def show(display: Display, line: str) -> None:
    """Print a line for the operator: to stdout, or to stderr if the callback prints JSON (ansible.posix.json)."""
    display.display(printable(line), stderr="json" in str(constants.DEFAULT_STDOUT_CALLBACK))


TASK_STATUS_KEYS = ("failed", "unreachable", "skipped", "diff", "exception")
"""Keys that Ansible itself reads in a result.

If they were kept, Ansible would apply them to the task that keeps the result.
"""


def kept(value: Mapping[str, Any]) -> dict[str, Any]:
    """Copy another task's result so that the current task can return it without itself failing or being skipped.

    The keys that Ansible acts on, including ``diff``, are removed, and ``failed`` is set to false.
    """
    # Without ``failed``, Ansible takes an ``rc`` other than 0 for a failure. The result of a killed module has one.
    return {**{key: part for key, part in value.items() if key not in TASK_STATUS_KEYS}, "failed": False}
