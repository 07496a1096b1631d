# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Put the inventory's name beside each address in a text for a person.

Commands keep their addresses, so that they can be pasted.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from itertools import takewhile

from .._common.text import clean, inert
from .table import table

_SHELL_COMMAND_START_REGEX = re.compile(r"\b(?:ansible|ansible-playbook|redis-cli|valkey-cli) (?:\S+ )?--?\w")
"""A program and its first option. A sentence that only mentions the program does not match."""
_HOST_PORT_REGEX = re.compile(r"(?<![^\s(])(?<! -\w )(\[[\w:.%]+\]|[\w.-]+):\d{1,5}(?=[.,;:)]*(?:\s|$))")
"""``host:port`` as a word of a sentence, and not as the value of an option or a part of a URL."""
_HOST_AT_LINE_START_REGEX = re.compile(r"^([\w-]*[.:][\w.:-]*\w)(?=: |$)")
"""Matches a host without a port, but only as a line's label or a whole table cell.

Within a sentence it may be part of a setting.
"""
_TABLE_HEADER_REGEX = re.compile(r"( *)[A-Z]+(?: [A-Z]+)*  +(?=[A-Z][A-Z ]*$)")
"""The indent and the first column of the header of a table."""


class HostNames:
    """Annotates addresses with their inventory hostnames. An address that several hosts share is left alone.

    Args:
        hosts: Inventory host -> its addresses.
    """

    def __init__(self, hosts: Mapping[str, Iterable[str]]) -> None:
        owners: dict[str, set[str]] = {}
        for name, addresses in hosts.items():
            for address in (name, *addresses):
                owners.setdefault(_normalize_host(address), set()).add(name)
        self._names = {
            address: inert(clean(name, 120))
            for address, (name, *others) in owners.items()
            # The inventory plugin calls a server host_port, which would only repeat the address.
            if not others and not re.fullmatch(rf"{re.escape(address)}(_\d+)?", _normalize_host(name))
        }

    def in_text(self, line: str) -> str:
        """Add the inventory hostname to each address in a line, as in ``192.0.2.21:6379 (redis-a)``.

        A shell command, and everything after it, stays unchanged.
        """
        command = _SHELL_COMMAND_START_REGEX.search(line)
        end = command.start() if command else len(line)
        return (
            _HOST_AT_LINE_START_REGEX.sub(
                self._append_hostname, _HOST_PORT_REGEX.sub(self._append_hostname, line[:end])
            )
            + line[end:]
        )

    def in_lines(self, lines: Sequence[str]) -> list[str]:
        """Add the inventory hostname to each address in the lines, and realign any tables among them.

        Most tables come from filters, which cannot see the inventory. Only the layout depends on finding them again.
        """
        named: list[str] = []
        while len(named) < len(lines):
            first = lines[len(named)]
            header = _TABLE_HEADER_REGEX.match(first)
            if header:
                named += self._add_hostnames_to_table(lines[len(named) :], header[1], header.end())
            else:
                named.append(self.in_text(first))
        return named

    def _add_hostnames_to_table(self, lines: Sequence[str], indent: str, second_column: int) -> list[str]:
        """Add hostnames to the table at the start of ``lines``, and return only that table's lines, realigned."""
        is_row = re.compile(rf"{indent}\S.{{{second_column - len(indent) - 3}}}  \S").match
        body = list(takewhile(lambda line: is_row(line) and not _TABLE_HEADER_REGEX.match(line), lines[1:]))
        header = re.split("  +", lines[0].strip())
        rows = [re.split("  +", line.strip(), maxsplit=len(header) - 1) for line in body]
        named = [[self.in_text(cell) for cell in row] for row in rows]
        return table(header, named, indent) if named != rows else [lines[0], *body]

    def _append_hostname(self, match: re.Match[str]) -> str:
        name = self._names.get(_normalize_host(match[1]))
        return f"{match[0]} ({name})" if name and name != match[0] else match[0]


def _normalize_host(host: str) -> str:
    return host.strip("[]").lower()


NO_NAMES = HostNames({})
