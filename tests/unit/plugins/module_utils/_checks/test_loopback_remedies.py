# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""No remedy puts a loopback address into a configuration, unless the whole deployment is on loopback."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.announced_name import check_announced_name
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.membership import (
    announce_remedy,
    check_duplicate_addresses,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.sentinels import check_sentinels_agree
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.takeover.replica_comparison import compare
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.condition import Condition
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.profile import Profile
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import Role
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import Snapshot
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.hellos import steps_without_hellos
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.members import Members
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.result import silent_rows
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.access import node_check
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.node_remedies import node_remedy
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.node_state import NodeState
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.outage_advice import how_to_start_safely
from unit.builders import L0, OM, R, S, master_entry, master_node, replica_entry, replica_node, sentinel_view, snapshot
from unit.situations import unreachable, with_view

LOCAL = Address("127.0.0.1", 6379)
REPOINT = "put 10.0.0.1 6379 into the `sentinel monitor` line of mymaster"


def first_monitors(local: Address) -> Snapshot:
    """The first Sentinel monitors the master on loopback, and the others at its real address."""
    profile = Profile(settings={"replica-announce-ip": OM.host})
    nodes = [master_node(local, profile=profile), replica_node(R, profile=profile), unreachable(S)]
    return snapshot(with_view(0, master=master_entry(address=local), current=local), nodes, identities={local: OM})


@pytest.mark.parametrize("host", ["127.0.0.1", "::1", "localhost"])
@pytest.mark.parametrize("is_configured", [False, True])
def test_server_listed_twice_is_told_to_announce_its_real_address(host: str, is_configured: bool) -> None:
    local = Address(host, 6379)
    rows = (replica_entry(R), replica_entry(S), replica_entry(local, run_id="3" * 40))
    twice = replica_node(S, profile=Profile(settings={"replica-announce-ip": host * is_configured}))
    seen = snapshot(with_view(0, replicas=rows), [master_node(), replica_node(R), twice], identities={local: S})
    (found,) = check_duplicate_addresses(seen)
    assert found.remedy.startswith(f"On {S}: CONFIG SET replica-announce-ip {S.host},")


def test_placeholder_stands_for_a_real_address_that_is_not_known() -> None:
    assert "replica-announce-ip NON_LOOPBACK_ADDRESS," in announce_remedy(snapshot(), LOCAL)


def test_deployment_on_loopback_keeps_its_addresses() -> None:
    alone = sentinel_view(L0, master=master_entry(address=LOCAL), current=LOCAL, replicas=(), peers=())
    assert "replica-announce-ip 127.0.0.1," in announce_remedy(snapshot([alone], [master_node(LOCAL)]), LOCAL)


def test_master_is_not_told_to_announce_the_loopback_address_that_a_sentinel_monitors() -> None:
    (by_address,) = compare(first_monitors(LOCAL), R).differences
    (by_name,) = check_announced_name(first_monitors(replace(LOCAL, host="localhost")))
    for remedy in (by_address.remedy, by_name.remedy):
        assert REPOINT in remedy
        assert "replica-announce-ip" not in remedy


def test_real_address_is_chosen_although_most_sentinels_monitor_loopback() -> None:
    local = sentinel_view(L0, master=master_entry(address=LOCAL), current=LOCAL)
    (found,) = check_sentinels_agree(snapshot([local, local, sentinel_view(L0)]))
    assert REPOINT in found.remedy


def test_other_servers_are_pointed_to_the_real_address_of_the_master() -> None:
    seen = first_monitors(LOCAL)
    assert "REPLICAOF 10.0.0.1 6379" in node_remedy(seen, NodeState(R, Condition.FOLLOWS_ANOTHER, ""))
    assert "127.0.0.1" not in " ".join(steps_without_hellos(seen, [L0], LOCAL))
    assert "`replicaof 10.0.0.1 6379`" in how_to_start_safely(seen, [S], [master_node(LOCAL)])
    (row,) = silent_rows(seen, Members((), (unreachable(S),), {}, ()), master_node(LOCAL))
    assert "`replicaof 10.0.0.1 6379`" in str(row)
    old = (replica_entry(S, master=None, flags=frozenset({"slave", "s_down"}), last_ok_ping_ms=90_000),)
    seen = replace(seen, sentinels=tuple(replace(view, replicas=old) for view in seen.sentinels))
    assert "`replicaof 10.0.0.1 6379`" in node_check(seen, unreachable(S)).remedy


def test_wrong_announced_port_keeps_its_own_remedy_on_loopback() -> None:
    profile = Profile(settings={"replica-announce-port": "7000"})
    seen = replace(first_monitors(LOCAL), nodes=(master_node(LOCAL, profile=profile), replica_node(R, profile=profile)))
    (found,) = compare(seen, R).differences
    assert "CONFIG SET replica-announce-port 6379" in found.remedy


@pytest.mark.parametrize("is_remote", [False, True])
def test_loopback_master_is_a_warning_and_is_refused_only_from_another_host(is_remote: bool) -> None:
    seen = replace(first_monitors(LOCAL), remote_loopbacks=frozenset([LOCAL] * is_remote))
    (warned,), (agreed,) = check_duplicate_addresses(seen), check_sentinels_agree(seen)
    assert (warned.status, REPOINT in warned.remedy) == ("warning", True)
    assert (agreed.status, REPOINT in agreed.remedy) == (("critical", True) if is_remote else ("ok", False))


@pytest.mark.parametrize(("followed", "sent"), [(OM, OM), (LOCAL, LOCAL)], ids=["other hosts", "one host"])
def test_replicas_show_the_address_to_send_if_every_sentinel_monitors_loopback(
    followed: Address, sent: Address
) -> None:
    alone = sentinel_view(L0, master=master_entry(address=LOCAL), current=LOCAL, replicas=(replica_entry(R),))
    replica = replica_node(R, role=Role("replica", 1000, followed, "connected"))
    seen = snapshot([alone], [master_node(LOCAL), replica], identities={OM: LOCAL})
    assert seen.address_to_send(LOCAL) == sent
    assert check_duplicate_addresses(seen)[0].status == ("ok" if sent == LOCAL else "warning")
