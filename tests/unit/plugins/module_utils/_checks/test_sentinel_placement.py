# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether Sentinel could replace a master whose whole host has failed."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from unit.builders import R, master_entry, peer_entry, replica_node, replication, sentinel_view
from unit.situations import Case, before, nodes

REMEDY = "Run at least three Sentinels, each on a host of its own (docs/guides/replace-host.md). To accept the risk, add sentinel_placement to waivers."


def case(name: str, hosts: str, said: str = "", quorum: int = 2, priority: int = 100, is_local: bool = False) -> Case:
    """The Sentinels are on the hosts 10.0.0.N, one for each digit. The last may be asked on loopback."""
    addresses = [Address(f"10.0.0.{host}", 26379 + number) for number, host in enumerate(hosts)]
    views = [
        sentinel_view(
            Address("127.0.0.1", it.port) if is_local and it == addresses[-1] else it,
            run_id=f"sentinel-{it}",
            master=master_entry(quorum=quorum),
            peers=tuple(peer_entry(other) for other in addresses if other != it),
        )
        for it in addresses
    ]
    seen = before(views, nodes(replica_node(R, replication=replication(priority=priority))))
    found = (
        ("warning", (said,), REMEDY)
        if said
        else ("ok", ("no problem was found with how the Sentinels are spread over the nodes' hosts",), "")
    )
    return Case(name, "sentinel_placement", seen, *found)


def stops(host: int, left: str = "1 of 3", needed: int = 2) -> str:
    return f"with the master on 10.0.0.{host}, the loss of that host stops failover: {left} Sentinels would be left, and a failover needs {needed}"


CASES = [
    case("one on each host", "123"),
    case("two beside a replica", "122", stops(2)),
    case("one of them asked on loopback", "122", stops(2), is_local=True),
    case("two beside the master", "112", stops(1)),
    case("two beside a replica that is never promoted", "122", priority=0),
    case("two on a host without a node", "199"),
    case("two of five", "12239"),
    case("two of five, with a high quorum", "12239", stops(2, "3 of 5", 4), quorum=4),
    case("a single one", "1", stops(1, "0 of 1", 1), quorum=1),
    case("the check of the quorum says that all are needed", "123", quorum=3),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_check_warns_if_losing_one_host_leaves_too_few_sentinels_for_failover(case: Case) -> None:
    case.verify()
