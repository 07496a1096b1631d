# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The check ``takeover_replication``: whether the old master could follow a replica.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterator

from .difference import Difference, Pair, Weight, shown

REPLICATION = "takeover_replication"


def compare_replication(pair: Pair) -> Iterator[Difference]:
    """Why the master could not follow this replica."""
    master, replica = pair.master.address, pair.replica.address
    uses_tls, follows_by_tls = pair.values("tls-replication")
    # A replica announces its tls-port if it has tls-replication, unless replica-announce-port names the other one.
    ports = {pair.values("port")[1]: "no", pair.values("tls-port")[1]: "yes"}
    needed = ports.get(str(replica.port), follows_by_tls) or "no"
    if pair.of_master.settings and pair.of_replica.settings and (uses_tls or "no") != needed:
        yield Difference(
            REPLICATION,
            Weight.CRITICAL,
            "tls-replication",
            shown(uses_tls or "no"),
            shown(follows_by_tls or "no"),
            f"the old master could not follow it, because its port {replica.port} speaks {'only' if needed == 'yes' else 'no'} TLS",
            f"On {master}: CONFIG SET tls-replication {shown(needed)}, and CONFIG REWRITE.",
        )
    serves = pair.values("replica-serve-stale-data")
    # Before 7.0 a demoted master drops its replicas. Until the promotion no node has a link, and one with this setting answers PSYNC with MASTERDOWN.
    if "no" in serves and pair.master.compatible_version < (7, 0, 0):
        strict = (address for address, value in zip((master, replica), serves) if value == "no")
        yield Difference(
            REPLICATION,
            # Redis 6.0 connects only once a second, which is usually after the promotion.
            Weight.CRITICAL if pair.master.compatible_version >= (6, 2, 0) else Weight.HARMFUL,
            "replica-serve-stale-data",
            shown(serves[0]),
            shown(serves[1]),
            "before Redis 7.0 a node with no refuses its replicas during the move, and they may need full synchronisations",
            " ".join(f"On {it}, for the time of the move: CONFIG SET replica-serve-stale-data yes." for it in strict),
        )
