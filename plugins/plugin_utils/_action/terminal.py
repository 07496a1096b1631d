# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Print the lines of a task, with the inventory's name beside each address.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import contextlib
from collections.abc import Mapping, Sequence
from typing import Any

from ansible.errors import AnsibleError
from ansible.utils.display import Display

from .._common.display import show
from .._guard.inventory import Inventory
from .._terminal.host_names import HostNames

MAX_NAMED_HOSTS = 500
"""The most inventory hosts whose addresses are looked up. Each lookup builds the host's variables, in every task that prints."""


def host_names(templar: Any, variables: Mapping[str, Any]) -> HostNames:
    """Map addresses to inventory hostnames. If the inventory exceeds ``MAX_NAMED_HOSTS``, hosts of small groups are preferred."""
    groups = sorted((variables.get("groups") or {}).values(), key=len)
    addresses = {}
    for host in list(dict.fromkeys(host for group in groups for host in group))[:MAX_NAMED_HOSTS]:
        # Another environment may have a vault whose password this run lacks.
        with contextlib.suppress(AnsibleError):
            addresses[str(host)] = Inventory(variables).addresses(host, templar)
    return HostNames(addresses)


class Terminal:
    """Prints a task's output, unless it has ``no_log``. Hostnames are resolved up front, because the progress thread must not evaluate variables."""

    def __init__(self, display: Display, task: Any, templar: Any, variables: Mapping[str, Any]) -> None:
        self._display, self._task, self._variables = display, task, variables
        self.names = host_names(templar, variables)

    def show(self, text: str) -> None:
        """Print one or more lines in one piece, so that those of two hosts do not mix."""
        if not self._task.no_log:
            show(self._display, "\n".join(self.names.in_lines(text.split("\n"))))

    def show_lines(self, lines: Sequence[str]) -> None:
        """Print the summary of a task. If several hosts run it, the name of the host comes first."""
        if lines:
            is_one_of_many = len(self._variables.get("ansible_play_hosts_all", ())) > 1 and not self._task.run_once
            heading = [f"{self._variables['inventory_hostname']}:"] if is_one_of_many else []
            self.show("\n".join([*heading, *lines]))
