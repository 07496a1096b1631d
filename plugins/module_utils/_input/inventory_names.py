# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Names of Ansible's inventory in the options that name hosts and servers.

The controller knows the inventory, but only the module can tell what a name means where it runs. So the action plugin
hands over the names that the options use, and the module replaces them. Pure. This module is private to the collection
redis_ha.sentinel.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import islice
from typing import Any, Callable

from .addresses import Entry, servers_or_hosts
from .lists import InputError

INVENTORY_VARIABLE = "REDIS_HA_INVENTORY_NAMES"
"""The environment variable in which an action plugin hands the names to its module."""


@dataclass(frozen=True)
class Evidence:
    """The lookups with which the module decides which address an inventory name stands for.

    Attributes:
        has_server: Whether a server is on the host of an entry.
        is_known: Whether DNS or ``address_map`` knows a host.
        spellings: The name and the IP addresses of a host. It is given if a name is to stand for all addresses of its
            host.
        has_node: Whether a master or replica is on the host of an entry. It is used only with ``spellings``.
    """

    has_server: Callable[[Entry], bool]
    is_known: Callable[[str], bool]
    spellings: Callable[[str], set[str]] | None = None
    has_node: Callable[[Entry], bool] = lambda _entry: False


@dataclass(frozen=True)
class InventoryNames:
    """The inventory hosts and groups that a module's options mention.

    Attributes:
        hosts: Host -> its addresses, the likeliest first.
        groups: Group -> its hosts.
        announced: Host -> its ``redis_ha_address``. These are surely its own, whereas ``ansible_host`` may be a gateway
            to several hosts.
        gateways: Host -> its ``ansible_host``, if its SSH port shows that this is such a gateway.
    """

    hosts: Mapping[str, Sequence[str]] = field(default_factory=dict)
    groups: Mapping[str, Sequence[str]] = field(default_factory=dict)
    announced: Mapping[str, Sequence[str]] = field(default_factory=dict)
    gateways: Mapping[str, Sequence[str]] = field(default_factory=dict)

    def as_text(self) -> str:
        """Serialize the names for the environment variable that passes them to the module.

        The format is not JSON, which ansible-core up to 2.18 would rewrite as a Python literal.
        """
        parts = {"": self.hosts, "@": self.groups, "+": self.announced, "^": self.gateways}
        return " ".join(f"{sign}{name}={','.join(values)}" for sign in parts for name, values in parts[sign].items())

    @classmethod
    def from_text(cls, text: str) -> InventoryNames:
        """Read what :meth:`as_text` has written."""
        pairs = {name: values.split(",") for name, _sign, values in (word.partition("=") for word in text.split())}
        hosts = {name: values for name, values in pairs.items() if not name.startswith(("@", "+", "^"))}
        return cls(hosts, *({name[1:]: pairs[name] for name in pairs if name.startswith(sign)} for sign in "@+^"))

    def replaced(self, value: Any, evidence: Evidence) -> Any:
        """Return an option's value with inventory host and group names replaced by addresses.

        A string stays a string. In a mapping, only the values are replaced.
        """
        if isinstance(value, Mapping):
            return {key: self.replaced(part, evidence) for key, part in value.items()}
        given = entries_in(value)
        meant = tuple(found for entry in given for found in self._expand_entry(entry, evidence))
        if meant == given:
            return value
        texts = list(dict.fromkeys(map(_text, meant)))
        return ",".join(texts) if isinstance(value, str) else texts

    def _expand_entry(self, entry: Entry, evidence: Evidence) -> list[Entry]:
        is_group = entry.host in self.groups and not evidence.has_server(entry)
        members = [replace(entry, host=host) for host in self.groups[entry.host]] if is_group else [entry]
        return [found for member in members for found in self._addresses(member, evidence)]

    def _addresses(self, entry: Entry, evidence: Evidence) -> list[Entry]:
        """Return the addresses of the inventory host in ``entry``, the best match first.

        Usually there is one. For an option about whole hosts (``evidence.spellings`` is set), every further address in
        the host's variable ``redis_ha_address`` is added if a node or Sentinel runs there. If these addresses have only
        Sentinels, the host's next address with a node is added, too: that node may be the master.
        """
        first = self._host(entry, evidence)
        if evidence.spellings is None:
            return [first]
        announced = (replace(entry, host=address) for address in self.announced.get(entry.host, ()))
        further = (candidate for candidate in announced if candidate.host.lower() not in evidence.spellings(first.host))
        found = [first, *filter(evidence.has_server, further)]
        gateways = self.gateways.get(entry.host, ())
        others = [replace(entry, host=address) for address in self.hosts.get(entry.host, ()) if address not in gateways]
        if not others or any(map(evidence.has_node, found)):
            return found
        return [*found, *islice(filter(evidence.has_node, others), 1)]

    def _host(self, entry: Entry, evidence: Evidence) -> Entry:
        """Return the entry with its inventory name replaced by the first of the host's addresses that has a server.

        The name itself is tried first, because ``ansible_host`` may be on a management network. If no server is found,
        keep a name that resolves, and otherwise use the first address.
        """
        if entry.host not in self.hosts:
            return entry
        addresses = [replace(entry, host=address) for address in self.hosts[entry.host]]
        found = next((candidate for candidate in (entry, *addresses) if evidence.has_server(candidate)), None)
        return found or (entry if evidence.is_known(entry.host) else addresses[0])


def entries_in(value: Any) -> tuple[Entry, ...]:
    """Return the servers and hosts in an option's value, or an empty tuple if the value is invalid.

    The error is reported later, when the option is validated.
    """
    try:
        return servers_or_hosts(value)
    except InputError:
        return ()


def is_address(host: str) -> bool:
    """Return whether a host is an IP address. An IP address is never looked up in the inventory."""
    try:
        ipaddress.ip_address(host)
    except ValueError:
        return False
    return True


def _text(entry: Entry) -> str:
    place = f"[{entry.host}]" if entry.port is None and ":" in entry.host else str(entry)
    return f"{entry.scheme}://{place}/{entry.master_name}" if entry.scheme else place
