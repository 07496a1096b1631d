# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The check ``takeover_replication``: whether the old master could follow a replica, and would keep its address.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterator
from ipaddress import ip_address

from ..._model.snapshot import is_loopback
from ..._state.saving import how_to_save
from ..replica_difference import Pair, ReplicaDifference, Weight, shown

REPLICATION = "takeover_replication"


def compare_replication(pair: Pair) -> Iterator[ReplicaDifference]:
    """Yield the settings that would disrupt the old master's replication from this replica, or change its address."""
    master, replica = pair.master.address, pair.replica.address
    uses_tls, follows_by_tls = pair.values("tls-replication")
    # A replica announces its tls-port if it has tls-replication, unless replica-announce-port names the other one.
    ports = {pair.values("port")[1]: "no", pair.values("tls-port")[1]: "yes"}
    needed = ports.get(str(replica.port), follows_by_tls) or "no"
    if pair.of_master.settings and pair.of_replica.settings and (uses_tls or "no") != needed:
        yield ReplicaDifference(
            REPLICATION,
            Weight.CRITICAL,
            "tls-replication",
            shown(uses_tls or "no"),
            shown(follows_by_tls or "no"),
            f"the old master could not follow this replica, whose port {replica.port} speaks "
            f"{'only' if needed == 'yes' else 'no'} TLS",
            f"On {master}: CONFIG SET tls-replication {shown(needed)}, and {how_to_save(pair.master)}.",
        )
    else:
        yield from _announced_port(pair)
    yield from _announced_host(pair)
    serves = pair.values("replica-serve-stale-data")
    # Before 7.0 a demoted master drops its replicas. Until the promotion no node has a link, and one with this setting
    # answers PSYNC with MASTERDOWN.
    if "no" in serves and pair.master.compatible_version < (7, 0, 0):
        strict = (address for address, value in zip((master, replica), serves) if value == "no")
        yield ReplicaDifference(
            REPLICATION,
            # Redis 6.0 connects only once a second, which is usually after the promotion.
            Weight.CRITICAL if pair.master.compatible_version >= (6, 2, 0) else Weight.HARMFUL,
            "replica-serve-stale-data",
            shown(serves[0]),
            shown(serves[1]),
            "before Redis 7.0 it must be yes on both nodes, or the replicas may need a full sync after the switchover",
            " ".join(
                f"On {address}, for the duration of the switchover: CONFIG SET replica-serve-stale-data yes."
                for address in strict
            ),
        )


def _announced_host(pair: Pair) -> Iterator[ReplicaDifference]:
    """Yield a difference if the demoted master would be listed under a different host than Sentinel monitors.

    The new master lists it at its ``replica-announce-ip``, or else at the source address of its connection.
    """
    if not (pair.of_master.settings and pair.of_replica.settings):
        return
    monitored, (own, replicas) = pair.master.address, pair.values("replica-announce-ip")
    host, clients = own or _source_host(pair), pair.of_master.clients
    if _ip(host) and _ip(monitored.host):
        if _ip(host) != _ip(monitored.host):
            yield _listed_twice(pair, "replica-announce-ip", monitored.host, f"would be listed at {shown(host)}")
    elif _ip(replicas) and not own and replicas not in (clients.replica_hosts if clients else ()):
        # No setting shows its source address. Where a replica connects from another address than it announces, the
        # master usually does, too. A host name shows nothing of the kind: it may stand for that very address.
        yield _listed_twice(
            pair, "replica-announce-ip", monitored.host, "may be listed at its outgoing address", is_certain=False
        )


def _ip(host: str) -> str:
    """Normalize an IP address. Return an empty string for a host name, which only Sentinel's host can resolve."""
    try:
        return ip_address(host).compressed
    except ValueError:
        return ""


def _source_host(pair: Pair) -> str:
    """Return the address from which the master would connect to the replica; empty if the routing table decides."""
    settings = pair.of_master.settings or {}
    # Before Redis 7.0 a server connects from the first address of ``bind``.
    host = settings.get("bind-source-addr", settings.get("bind", "").partition(" ")[0].lstrip("-"))
    if host not in ("", "*", "0.0.0.0", "::", "::*") and is_loopback(host) == is_loopback(pair.replica.address.host):
        return host
    return "127.0.0.1" if pair.replica.address.host.startswith("127.") else ""


def _announced_port(pair: Pair) -> Iterator[ReplicaDifference]:
    own = pair.values("replica-announce-port")[0]
    listens = pair.values("tls-port" if pair.values("tls-replication")[0] == "yes" else "port")[0]
    port = own if own not in ("", "0") else listens
    if port not in ("", "0", str(pair.master.address.port)):
        yield _listed_twice(
            pair, "replica-announce-port", pair.master.address.port, f"would be listed at port {shown(port)}"
        )


def _listed_twice(pair: Pair, setting: str, wanted: object, where: str, is_certain: bool = True) -> ReplicaDifference:
    master = pair.master.address
    return ReplicaDifference(
        REPLICATION,
        Weight.SLIGHT,
        setting,
        shown(pair.values(setting)[0]),
        shown(pair.values(setting)[1]),
        f"after the switchover the old master {where} as well as at {master}, and then a failback would be refused",
        (pair.loopback_remedy if setting == "replica-announce-ip" else "")
        or f"On {master}: CONFIG SET {setting} {shown(str(wanted))}, and {how_to_save(pair.master)}.",
        prevents_failback=is_certain,
    )
