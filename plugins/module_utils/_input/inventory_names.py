# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Names of Ansible's inventory in the options that name hosts and servers.

The controller knows the inventory, but only the module can tell what a name means where it runs. So the action plugin hands over the names that the
options use, and the module replaces them. Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, Callable

from .addresses import Entry, servers_or_hosts
from .lists import InputError

INVENTORY_VARIABLE = "REDIS_HA_INVENTORY_NAMES"
"""The environment variable in which an action plugin hands the names to its module."""


@dataclass(frozen=True)
class Evidence:
    """What the module can find out about a host.

    Attributes:
        has_server: Whether a server is on the host of an entry.
        is_known: Whether DNS or ``address_map`` knows a host.
    """

    has_server: Callable[[Entry], bool]
    is_known: Callable[[str], bool]


@dataclass(frozen=True)
class InventoryNames:
    """A part of the inventory.

    Attributes:
        hosts: Host -> its addresses, the likeliest first.
        groups: Group -> its hosts.
    """

    hosts: Mapping[str, Sequence[str]] = field(default_factory=dict)
    groups: Mapping[str, Sequence[str]] = field(default_factory=dict)

    def as_text(self) -> str:
        """The value of the environment variable. It is not JSON, which ansible-core up to 2.18 would rewrite as Python."""
        pairs = {**self.hosts, **{f"@{name}": hosts for name, hosts in self.groups.items()}}
        return " ".join(f"{name}={','.join(values)}" for name, values in pairs.items())

    @classmethod
    def from_text(cls, text: str) -> InventoryNames:
        """Read what :meth:`as_text` has written."""
        pairs = {name: values.split(",") for name, _sign, values in (word.partition("=") for word in text.split())}
        hosts = {name: values for name, values in pairs.items() if not name.startswith("@")}
        return cls(hosts, {name[1:]: values for name, values in pairs.items() if name not in hosts})

    def replaced(self, value: Any, evidence: Evidence) -> Any:
        """The value of an option with addresses in place of the names. A text stays a text, and of a mapping the values are replaced."""
        if isinstance(value, Mapping):
            return {key: self.replaced(part, evidence) for key, part in value.items()}
        given = entries_in(value)
        meant = tuple(found for entry in given for found in self._meant(entry, evidence))
        if meant == given:
            return value
        texts = list(dict.fromkeys(map(_text, meant)))
        return ",".join(texts) if isinstance(value, str) else texts

    def _meant(self, entry: Entry, evidence: Evidence) -> list[Entry]:
        if entry.host in self.groups and not evidence.has_server(entry):
            return [self._host(replace(entry, host=host), evidence) for host in self.groups[entry.host]]
        return [self._host(entry, evidence)]

    def _host(self, entry: Entry, evidence: Evidence) -> Entry:
        """A name that leads to a server by itself keeps that meaning: ``ansible_host`` may be in a network for administration."""
        if entry.host not in self.hosts:
            return entry
        addresses = [replace(entry, host=address) for address in self.hosts[entry.host]]
        found = next((it for it in (entry, *addresses) if evidence.has_server(it)), None)
        return found or (entry if evidence.is_known(entry.host) else addresses[0])


def entries_in(value: Any) -> tuple[Entry, ...]:
    """The servers and hosts that a value names. There are none if it cannot be read: the reader of the option says why."""
    try:
        return servers_or_hosts(value)
    except InputError:
        return ()


def is_address(host: str) -> bool:
    """Whether a host is an IP address. That always means itself, whatever the inventory says of it."""
    try:
        ipaddress.ip_address(host)
    except ValueError:
        return False
    return True


def _text(entry: Entry) -> str:
    place = f"[{entry.host}]" if entry.port is None and ":" in entry.host else str(entry)
    return f"{entry.scheme}://{place}/{entry.master_name}" if entry.scheme else place
