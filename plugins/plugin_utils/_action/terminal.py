# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Print the lines of a task, with the inventory's name beside each address.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import contextlib
import fcntl
import json
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.errors import AnsibleError
from ansible.utils.display import Display

from .._common.display import show
from .._common.play import runs_freely
from .._common.variables import GUARD
from .._guard.inventory import Inventory
from .._guard.variables import evaluate
from .._terminal.host_names import HostNames
from . import last_words

CUT_SHORT = "Ansible has ended the run before its last task. This is where it stands:"
MAX_NAMED_HOSTS = 500
"""The most inventory hosts whose addresses are looked up. Each lookup builds the host's variables."""


def host_names(templar: Any, variables: Mapping[str, Any]) -> HostNames:
    """Map addresses to inventory hostnames.

    If the inventory exceeds ``MAX_NAMED_HOSTS``, hosts of small groups are preferred.

    An address may be a lookup that runs a program, so it is evaluated once in a run, and kept in Ansible's temporary
    folder.
    """
    groups = sorted((variables.get("groups") or {}).values(), key=len)
    hosts = list(dict.fromkeys(str(host) for group in groups for host in group))[:MAX_NAMED_HOSTS]
    if not hosts:
        return HostNames({})
    with Path(constants.DEFAULT_LOCAL_TMP, "redis_ha_addresses").open("a+", encoding="utf-8") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        file.seek(0)
        addresses = dict(map(json.loads, file))
        for host in (host for host in hosts if host not in addresses):
            addresses[host] = []
            # Another environment may have a vault whose password this run lacks.
            with contextlib.suppress(AnsibleError):
                addresses[host] = Inventory(variables).addresses(host, templar)
            file.write(json.dumps([host, addresses[host]]) + "\n")
    return HostNames({host: addresses[host] for host in hosts})


def runs_once(task: Any, templar: Any, variables: Mapping[str, Any]) -> bool:
    """Return whether the task runs on only one of the play's current hosts."""
    if (guard := evaluate(templar, variables.get(GUARD))) and guard.get("is_once"):
        return True
    # ansible_play_batch would not do here: it shrinks when a host fails.
    return len(variables.get("ansible_play_hosts_all", ())) <= 1 or bool(
        task.run_once and not runs_freely(task, variables)
    )


class Terminal:
    """Prints a task's output, unless it has ``no_log``.

    Hostnames are resolved up front, because the progress thread must not evaluate variables.
    """

    def __init__(self, display: Display, task: Any, templar: Any, variables: Mapping[str, Any]) -> None:
        self._display, self._task, self._variables = display, task, variables
        self.names = host_names(templar, variables)
        self._is_alone = runs_once(task, templar, variables)

    def show(self, text: str) -> None:
        """Print one or more lines in one piece, so that those of two hosts do not mix."""
        if not self._task.no_log:
            show(self._display, "\n".join(self.names.in_lines(text.split("\n"))))

    def show_lines(self, lines: Sequence[str]) -> None:
        """Print the summary of a task. If several hosts run it, the name of the host comes first."""
        if lines:
            self.show("\n".join(self._with_heading(lines)))

    def show_at_exit(self, key: Sequence[str], lines: Sequence[str]) -> None:
        """Print the summary of a run when Ansible exits, unless a later task withdraws its ``key``."""
        if not self._task.no_log:
            last_words.leave(key, "\n".join(self.names.in_lines(self._with_heading([CUT_SHORT, *lines]))))

    def _with_heading(self, lines: Sequence[str]) -> list[str]:
        return list(lines) if self._is_alone else [f"{self._variables['inventory_hostname']}:", *lines]
