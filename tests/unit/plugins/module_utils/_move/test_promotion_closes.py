# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which connections a promotion closes, and when. tests/integration/modules/test_promoted_node.py has the real servers."""

from __future__ import annotations

import ast
from pathlib import Path

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client import promotion_order
from unit.builders import OM, R, S
from unit.faults import Fault, text
from unit.plugins.module_utils._move.test_release import client, switched
from unit.runs import masters, run
from unit.world import World

PROMOTE = "REPLICAOF NO ONE"
READER = client(command="get")
IDLE = READER.replace("idle=0", "idle=9")
DOTNET = IDLE.replace(" name= ", " name=web1(SE.Redis-v2.8.47.0) ")
SENTINEL = READER.replace(" name= ", " name=sentinel-0123abcd-cmd ")


def replica_with(*clients: str) -> World:
    world = World()
    world.nodes[R].applications = dict(enumerate(clients, 901))
    return world


def closed_with_promotion(world: World, node: object = R) -> list[int]:
    sent = ([text(it) for it in commands] for _at_s, server, commands in world.exchanges if server == node)
    order = [it for it in sent if PROMOTE in it and "DISCARD" not in it][-1]
    return [int(it.split()[-1]) - 901 for it in order if it.startswith("CLIENT KILL ID")]


def left_open(world: World, node: object = R) -> list[int]:
    return [number - 901 for number in world.nodes[node].applications]


def test_replicaof_no_one_appears_only_in_promotion_and_permission_probe_code() -> None:
    plugins = Path(promotion_order.__file__).parents[2]
    naming = {
        path.name
        for path in plugins.rglob("*.py")
        for node in ast.walk(ast.parse(path.read_text()))
        if isinstance(node, ast.Constant) and node.value == "ONE"
    }
    # The other two only test the permission, in a transaction that they discard.
    assert naming == {"promotion_order.py", "commands.py", "probes.py"}


def test_promotion_disconnects_applications_but_not_sentinels_replication_or_new_clients() -> None:
    world = replica_with(READER, client(flags="P"), client(flags="b", command="xread"), SENTINEL, client(flags="M"))
    world.faults.append(
        Fault("run", "CLIENT PAUSE 1250", action=lambda: world.nodes[R].applications.update({906: READER}))
    )
    switched(world, target=R)
    assert (closed_with_promotion(world), left_open(world)) == ([0, 1, 2], [3, 4, 5])


def test_with_many_clients_only_active_and_stackexchange_ones_are_closed_during_pause() -> None:
    world = replica_with(*[IDLE] * 300, READER, DOTNET)
    switched(world, target=R)
    assert (closed_with_promotion(world), left_open(world)) == ([300, 301], [])


def test_disconnect_clients_late_closes_after_pause_and_spares_possible_writers() -> None:
    world = replica_with(DOTNET, client(command="set"), client(command="evalsha"), client(flags="x", command="get"))
    switched(world, target=R, disconnect_clients="late")
    assert (closed_with_promotion(world), left_open(world)) == ([], [1, 2, 3])


@pytest.mark.parametrize("kind", ["lose_before", "lose_after", "hang_before", "hang_after"])
def test_clients_are_disconnected_even_if_first_client_kill_is_lost_or_hangs(kind: str) -> None:
    world = replica_with(*[IDLE] * 300, DOTNET)
    world.faults.append(fault := Fault(kind, "CLIENT KILL ID", R))
    switched(world, target=R)
    assert (fault.struck, left_open(world)) == (1, [])


@pytest.mark.parametrize("refused", ["CLIENT KILL ID", "CLIENT LIST"])
def test_client_kill_or_list_permission_revoked_mid_run_only_causes_warning(refused: str) -> None:
    world = replica_with(READER)
    refusal = Fault("refuse", refused, R, error="NOPERM no permission", times=99)
    world.faults.append(Fault("run", "CLIENT SETNAME redis_ha", OM, action=lambda: world.faults.append(refusal)))
    result = switched(world, target=R)
    assert (masters(world), left_open(world)) == ([R], [0])
    assert [note for note in result["notes"] if note.startswith("warning: ") and "stay open" in note]


def test_rollback_keeps_connections_with_blocked_write_or_unsent_reply() -> None:
    world = World()
    world.nodes[OM].applications = dict(enumerate((DOTNET, client(flags="b"), client(more="obl=5")), 901))
    world.faults.append(Fault("refuse", "SENTINEL FAILOVER mymaster", times=99))
    assert (run(world)["outcome"], masters(world)) == ("aborted", [OM])
    assert (closed_with_promotion(world, OM), left_open(world, OM)) == ([0], [1, 2])


def test_only_blocking_readers_are_disconnected_on_non_promoted_replica() -> None:
    world = World()
    world.nodes[S].applications = dict(
        enumerate((client(flags="b", command="xread"), client(command="xread"), READER), 901)
    )
    switched(world, target=R)
    assert left_open(world, S) == [2]
