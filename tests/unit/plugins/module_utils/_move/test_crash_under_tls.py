# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""With TLS, a closed port keeps the old master from copying a crashed target. All else is as without TLS."""

from __future__ import annotations

import contextlib
import itertools
from typing import Any
from unittest.mock import Mock

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.master import last_copies
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.options import Access, ConnectionOptions
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.tls import Tls
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import CLOSED_PORT, Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.identity import is_foreign
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.faults import crash
from unit.builders import L0, OM, R, S, replica_node, snapshot, snapshot_with
from unit.faults import Fault, Killed
from unit.plugins.module_utils._move.test_restarted import (
    TRIGGER,
    far_world,
    restart_empty_at_the_trigger,
    world_whose_replica_dies,
)
from unit.runs import masters, run
from unit.world import World

TO_CLOSED_PORT = f"REPLICAOF {OM.host} {CLOSED_PORT}"
DISTANCES = pytest.mark.parametrize("round_trip_s", [0.0, 0.04], ids=["near", "far"])
REPLICAS = pytest.mark.parametrize("replicas", [(R,), (R, S)], ids=["one replica", "two replicas"])


def with_tls(world: World, value: str = "yes") -> World:
    for node in world.nodes.values():
        node.settings["tls-replication"] = node.rewritten["tls-replication"] = value
    return world


def ending(world: World, result: dict[str, Any]) -> tuple[object, ...]:
    return (*(result[key] for key in ("outcome", "error", "lossless")), len(result["repaired"]), masters(world))


@DISTANCES
@REPLICAS
def test_closed_port_takes_the_place_of_the_old_masters_own_with_tls(
    replicas: tuple[Address, ...], round_trip_s: float
) -> None:
    plain, tls = (with_tls(far_world(round_trip_s, replicas=replicas), it) for it in ("no", "yes"))
    endings = []
    for world in (plain, tls):
        restart_empty_at_the_trigger(world, 2.0)
        endings.append(ending(world, run(world, target=R)))
        assert (world.violations, world.lost()) == ([], 0)
    assert endings[0] == endings[1]
    assert tls.sent(TO_CLOSED_PORT) == plain.sent(f"REPLICAOF {OM.host} {OM.port}", OM) != []
    assert not plain.sent(TO_CLOSED_PORT)


@pytest.mark.parametrize(("tls", "port"), [(Tls(), CLOSED_PORT), (None, OM.port)], ids=["TLS", "plain"])
def test_login_decides_on_the_port_if_the_settings_are_unknown(tls: Tls | None, port: int) -> None:
    options = ConnectionOptions((L0,), node_access=Access(tls=tls))
    made = Mock(pool=Mock(options=options), snapshot=snapshot(nodes=()))
    assert crash.order_to_follow_itself(made, OM) == ("REPLICAOF", OM.host, port)


@pytest.mark.parametrize(("host", "is_ours"), [(S.host, True), ("10.9.9.9", False)], ids=["its own", "another host's"])
def test_only_its_own_closed_port_makes_a_node_with_another_history_a_last_copy(host: str, is_ours: bool) -> None:
    link = {"master": Address(host, CLOSED_PORT), "link_up": False, "replid": "e" * 40}
    seen = snapshot_with(replica_node(S, link=link, info={"db0": "keys=1"}))
    assert (is_foreign(seen, S), last_copies(seen)) == (not is_ours, [S] * is_ours)


def test_last_copy_on_the_closed_port_is_reported_and_spared() -> None:
    world = with_tls(
        world_whose_replica_dies("send_slaveof_noone", (0.1, OM), (R,), Fault("hang_before", "SENTINEL SET"))
    )
    result = run(world, promotion="sentinel")
    assert world.nodes[OM].master == Address(OM.host, CLOSED_PORT)
    assert f"{OM} still has its data, and was made a replica of itself" in result["msg"]
    assert not run(world, target=R)["repaired"]
    assert run(world)["error"] == "last_copy"
    world.advance(5)
    assert dict(world.nodes[OM].data)["history-0"] == world.acknowledged["history-0"]


def killed_and_rerun(world: World, is_crash: bool, message: int) -> tuple[object, ...] | None:
    """Kill a run at a message after it has detached the old master. Return how the next ends, or `None` if there was no such message."""
    if is_crash:
        restart_empty_at_the_trigger(world, 0.3)
    else:
        world.faults.append(
            Fault("run", TRIGGER, action=lambda: world.faults.append(Fault("lose_before", "INFO server", R)))
        )
    kill = Fault("kill_before", "", skip=message)
    world.faults.append(Fault("run", f"REPLICAOF {OM.host}", OM, action=lambda: world.faults.append(kill)))
    with contextlib.suppress(Killed):
        run(world, target=R)
    if not kill.struck or world.nodes[OM].master not in (OM, Address(OM.host, CLOSED_PORT)):
        return None
    world.advance(3.0)
    return ending(world, run(world, target=R))


@DISTANCES
@REPLICAS
@pytest.mark.parametrize("is_crash", [True, False], ids=["crash", "false alarm"])
def test_rerun_after_a_kill_ends_as_it_does_without_tls(
    is_crash: bool, replicas: tuple[Address, ...], round_trip_s: float
) -> None:
    for message in (2**power - 1 for power in itertools.count()):
        plain, tls = (with_tls(far_world(round_trip_s, replicas=replicas), it) for it in ("no", "yes"))
        expected = killed_and_rerun(plain, is_crash, message)
        assert killed_and_rerun(tls, is_crash, message) == expected, message
        assert not [it for it in tls.violations if "freezes" in it]
        if expected is None:
            break
    assert message > 0
