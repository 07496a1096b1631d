# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which hosts of the inventory a rolling maintenance is about, and where the inventory does not fit the servers.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any

from ansible.module_utils.common.validation import check_type_dict

from ....module_utils._input import addresses
from ....module_utils._model.abridged import abridged, grouped
from ....module_utils._model.snapshot import is_loopback
from ....module_utils._model.wording import with_verb
from ..._common.host_match import LookUp, beyond_limit, host_part, hosts_of, resolved_hosts
from ..._common.spelling import misspelt_host
from ..._common.text import listed
from ..._records.health import MasterView
from .groups import MasterGroup, Node, RefusalError, Sentinel


def named_hosts(asked: Any, groups: Mapping[str, Iterable[str]], inventory: Sequence[str]) -> list[str]:
    """Expand host and group names into a list of hosts, in inventory order.

    Args:
        asked: Names of hosts and groups.
        groups: The groups of the inventory.
        inventory: The hosts of the inventory.

    Raises:
        RefusalError: The inventory has no host or group of a given name.
    """
    names = listed(asked)
    for name in names:
        if name not in groups and name not in inventory:
            unknown = f"The inventory has no host and no group {name}."
            raise RefusalError(misspelt_host(name, [*inventory, *groups]) or unknown)
    named = {host for name in names for host in groups.get(name, [name])}
    return [host for host in inventory if host in named]


def hosts_found_indirectly(
    groups: Sequence[MasterGroup],
    hosts: Mapping[str, Sequence[str]],
    named: Sequence[str],
    address_map: object,
    look_up: LookUp,
) -> dict[str, tuple[str, ...]]:
    """Return the hosts on which ``address_map`` or DNS finds further servers, if the run would be refused otherwise.

    A run that the inventory alone allows must not also restart hosts that only ``address_map`` or DNS matches.

    Args:
        groups: The masters, matched by the inventory alone.
        hosts: Inventory host -> its addresses.
        named: The hosts to maintain; empty for all that have a server.
        address_map: The option of that name.
        look_up: Asks DNS.
    """
    servers: list[Node | Sentinel] = [node for group in groups for node in group.nodes]
    servers += [sentinel for group in groups for sentinel in group.sentinels]
    matched = {server.host for server in servers} - {""}
    wanted = set(named) or matched
    nodes = (node for group in groups if group.touched_by(wanted) for node in group.nodes)
    if wanted and wanted <= matched and all(node.host for node in nodes):
        return {}
    # The time for DNS may not suffice for a large inventory.
    likeliest_first = {host: hosts[host] for host in (*named, *sorted(matched), *hosts)}
    found = resolved_hosts(likeliest_first, [server.address for server in servers], look_up)
    unmatched = {
        host_part(server.address) for server in servers if not (server.host or hosts_of(server.address, found))
    }
    for announced, reached in _mapped_machines(groups, address_map).items():
        for host in hosts_of(f"{reached}:0", hosts) if announced in unmatched else ():
            found[host] = (*found.get(host, hosts[host]), announced)
    return found


def _mapped_machines(groups: Sequence[MasterGroup], address_map: object) -> dict[str, str]:
    """Return the address to which ``address_map`` leads each host that Sentinel announces, if that shows its machine.

    Loopback is a tunnel or a published port. An address that several nodes or several Sentinels of a master share may
    be a gateway.
    """
    # The option may be given as a text. A module has validated it already.
    given = check_type_dict(address_map or {})
    pairs = [(addresses.one(announced), addresses.one(reached)) for announced, reached in given.items()]
    mapped = {str(announced).lower(): reached.host.lower() for announced, reached in pairs if reached}
    routes, shared = set(), set()
    for servers in (of_one_kind for group in groups for of_one_kind in (group.nodes, group.sentinels)):
        own = {
            (host_part(server.address), mapped.get(server.address.lower(), mapped.get(host_part(server.address), "")))
            for server in servers
        }
        shared |= {reached for reached, names in grouped(own).items() if len(names) > 1}
        routes |= own
    places = grouped((reached, announced) for announced, reached in routes)
    certain = {announced: reached[0] for announced, reached in places.items() if len(reached) == 1}
    return {
        name: reached
        for name, reached in sorted(certain.items())
        if reached and reached not in shared and not is_loopback(reached)
    }


def refuse_duplicate_addresses(masters: Mapping[str, MasterView], hosts: Mapping[str, Iterable[str]]) -> None:
    """Refuse two hosts with one address. Only one of them would be maintained.

    Args:
        masters: The value ``masters`` that ``topology_info`` returned.
        hosts: The hosts that may be maintained, with their addresses.

    Raises:
        RefusalError: There are two such hosts.
    """
    for view in masters.values():
        for address in (*(node.address for node in view.nodes), *(sentinel.address for sentinel in view.sentinels)):
            names = hosts_of(address, hosts)
            if len(names) > 1:
                raise RefusalError(
                    f"In the inventory {' and '.join(names)} have the address of {address}. "
                    "Correct the address that is wrong. "
                    "If they are one machine, name the hosts to maintain in rolling_hosts, each by one name."
                )


def wanted_hosts(asked: Any, named: Sequence[str], inventory: Sequence[str], found: Sequence[MasterGroup]) -> list[str]:
    """Return the inventory hosts to maintain, in the order of the inventory.

    Args:
        asked: Names of hosts and groups; empty for every host that carries a server.
        named: The hosts that these names stand for.
        inventory: The hosts of the inventory.
        found: The masters.

    Raises:
        RefusalError: A host carries no server.
    """
    chosen = (
        list(named)
        if listed(asked)
        else [host for host in inventory if any(group.touched_by([host]) for group in found)]
    )
    unknown = [node.address for group in found for node in group.nodes if not node.host]
    unknown += [sentinel.address for group in found for sentinel in group.sentinels if not sentinel.host]
    how = "If Sentinel knows a host by another address than Ansible does, set redis_ha_address for that host"
    if unknown:
        how += f", to the right one of {abridged(sorted(set(map(host_part, unknown))), 20)}"
    if not chosen:
        source = "rolling_hosts" if listed(asked) else "the inventory"
        how = how if set(inventory) - {"localhost"} else "Add -i with an inventory of the Redis hosts"
        raise RefusalError(f"No host of {source} matches a server that the Sentinels know. {how}.")
    if unmatched := [host for host in chosen if not any(group.touched_by([host]) for group in found)]:
        raise RefusalError(f"{with_verb(unmatched, 'matches', 'match')} no server that the Sentinels know. {how}.")
    return chosen


def warn_of_unmatched_sentinels(groups: Sequence[MasterGroup]) -> list[str]:
    """Warn if a Sentinel is dead, and the majority depends on others whose hosts are not known."""
    unmatched = set()
    for group in groups:
        alive = [sentinel for sentinel in group.sentinels if sentinel.is_reachable]
        if len(alive) < len(group.sentinels) and len(alive) <= group.needed:
            unmatched |= {sentinel.address for sentinel in alive if not sentinel.host}
    warning = (
        f"Warning: a Sentinel is unreachable, and automatic failover needs {', '.join(sorted(unmatched))}. "
        "No inventory host matches these addresses, so the run assumes that those Sentinels stay up. If one is on a "
        "host to maintain, set redis_ha_address for that host."
    )
    return [warning] if unmatched else []


def limit_warnings(groups: Sequence[MasterGroup], hosts: Sequence[str], limit: Collection[str]) -> list[str]:
    """Warn if a master has to leave one of ``hosts``, and may move to a host that ``--limit`` leaves out."""
    heirs = {
        node.host for group in groups for host in hosts if group.master_on([host]) for node in group.candidates([host])
    }
    outside = sorted(heirs - {"", *limit})
    return [beyond_limit(outside)] if limit and outside else []
