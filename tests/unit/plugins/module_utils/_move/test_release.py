# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which connections a move closes when, and how long it holds the pause."""

from __future__ import annotations

from typing import Any

import pytest
from unit.builders import L0, L1, NAME, OM, R
from unit.faults import Fault, text
from unit.runs import assert_never_split, assert_truthful, killed, kinds, run
from unit.world import World


def client(library: str = "", flags: str = "N", command: str = "set", more: str = "", host: str = "10.7.0.1") -> str:
    return f"addr={host}:5000 name= age=60 idle=0 flags={flags} cmd={command} user=app lib-name={library} {more}"


WORKER = client(flags="b", command="brpop")
MANY_IDLE = [client()] * 100


def world_with(*clients: str, modern: bool = True) -> World:
    world = World(modern=modern)
    world.nodes[OM].applications = dict(enumerate(clients, 901))
    return world


def with_arrival(world: World, *clients: str) -> World:
    """These clients connect to R when the last connections of the old master are closed."""

    def arrive() -> None:
        world.nodes[R].applications.update(enumerate(clients, 950))

    world.faults.append(Fault("run", "CLIENT KILL TYPE normal", OM, action=arrive))
    return world


def demotions(world: World) -> list[list[str]]:
    """The commands of each transaction that demotes."""
    sent = ([text(it) for it in commands] for _at_s, server, commands in world.exchanges if server == OM)
    return [it for it in sent if it[-1] == "EXEC" and any(line.startswith("REPLICAOF 10.") for line in it)]


def closed_by_demotion(world: World) -> list[int]:
    commands = demotions(world)[-1]
    before = commands[: next(number for number, it in enumerate(commands) if it.startswith("REPLICAOF"))]
    return [int(it.split()[-1]) - 901 for it in before if it.startswith("CLIENT KILL ID")]


def last_sent_s(world: World, word: str) -> float:
    return max(at_s for at_s, _server, commands in world.exchanges if any(word in text(it) for it in commands))


def unblocked_warnings(result: dict[str, Any]) -> list[str]:
    return [note for note in result["notes"] if note.startswith("warning: ") and "UNBLOCKED" in note]


def switched(world: World, **request: Any) -> dict[str, Any]:
    result = run(world, **request)
    assert (result["outcome"], result["lossless"]) == ("switched", True), result
    assert_truthful(world, result)
    assert world.nodes[OM].pause_until_s <= world.now_s
    return result


@pytest.mark.parametrize("modern", [True, False])
def test_the_demotion_closes_only_blocked_workers_without_unsent_output(modern: bool) -> None:
    others = (
        client(flags="b", command="brpop", more="obl=30"),
        client(flags="xb", command="brpop"),
        client(flags="b", command="wait"),
        client(flags="b"),
        client(command="brpop"),
    )
    world = world_with(WORKER, *others, modern=modern)
    switched(world)
    assert closed_by_demotion(world) == [0]


@pytest.mark.parametrize("idle", [[], MANY_IDLE])
def test_demotion_disconnects_worker_that_blocks_just_before_write_pause(idle: list[str]) -> None:
    world = world_with(client(command="brpop"), *idle)
    blocks = Fault("run", "CLIENT PAUSE 1250", OM, action=lambda: world.nodes[OM].applications.update({902: WORKER}))
    world.faults.append(blocks)
    switched(world)
    assert closed_by_demotion(world) == [1]


def test_client_list_during_write_pause_omits_idle_connections() -> None:
    world = world_with(WORKER, *MANY_IDLE)
    switched(world)
    paused_s, demoted_s = last_sent_s(world, "CLIENT PAUSE 1250"), world.demotions[0][0]
    sent = [text(it) for at_s, _server, commands in world.exchanges for it in commands if paused_s < at_s <= demoted_s]
    assert {it for it in sent if it.startswith("CLIENT LIST")} == {"CLIENT LIST ID 901"}


@pytest.mark.parametrize("kind", ["refuse", "lose_before"])
def test_failed_client_list_warns_but_does_not_stop_switchover(kind: str) -> None:
    world = world_with(WORKER, *MANY_IDLE)
    world.faults.append(Fault(kind, "CLIENT LIST ID", OM, times=9))
    assert len(unblocked_warnings(switched(world))) == 1
    assert closed_by_demotion(world) == []


def test_demotion_disconnects_ioredis_and_lettuce_after_grace_period() -> None:
    closed = (client("ioredis"), client("ioredis", "b"), client("Lettuce(spring-data-redis_v4.1.1)", "b"))
    left = (client("ioredis", "xb"), client("ioredis", "P"), client("ioredis", more="oll=1"), client("Lettuce"))
    world = world_with(*closed, *left, client("Lettuce", "xb"), client("redis-py", "b"), client("", "b"))
    result = switched(world)
    assert closed_by_demotion(world) == [0, 1, 2]
    assert world.demotions[0][0] - last_sent_s(world, "CLIENT PAUSE 1250") >= 0.05
    assert result["plan"]["expected_write_stop_ms"] == 70


LETTUCE_WAITS = client("Lettuce", "b")


@pytest.mark.parametrize(
    ("others", "ends_early"),
    [
        ((), True),
        ((client("redis-py"), client("Lettuce").replace("idle=0", "idle=9"), client("Lettuce", "b", "blpop")), True),
        ((client("Lettuce"),), False),
        ((client("Lettuce", "b", more="qbuf=40"),), False),
        ((client("Lettuce", "b", "xreadgroup"),), False),
        ((client("ioredis", "b"),), False),
    ],
    ids=["alone", "beside others", "one does not wait", "one sends on", "a stream listener", "ioredis"],
)
def test_lettuce_grace_period_ends_once_every_active_connection_has_blocked_write(
    others: tuple[str, ...], ends_early: bool
) -> None:
    world = world_with(LETTUCE_WAITS, *others)
    switched(world)
    waited_s = world.demotions[0][0] - last_sent_s(world, "CLIENT PAUSE 1250")
    assert 0 in closed_by_demotion(world)
    assert waited_s == pytest.approx(0.005 if ends_early else 0.05, abs=0.002)


@pytest.mark.parametrize(("modern", "request_"), [(False, {}), (True, {"catch_up_timeout_s": 0.1})])
def test_demotion_keeps_ioredis_connected_if_fence_allows_no_grace_period(
    modern: bool, request_: dict[str, Any]
) -> None:
    world = world_with(client("ioredis"), modern=modern)
    switched(world, **request_)
    assert closed_by_demotion(world) == []


@pytest.mark.parametrize(
    ("libraries", "request_", "is_held"),
    [
        (["redis-py", "jedis"], {}, True),
        (["jedis", "go-redis(,go1.26)"], {}, False),
        (["jedis", ""], {}, False),
        (["jedis", ""], {"client_libraries": ("jedis",)}, True),
        (["jedis"], {"promotion": "sentinel"}, False),
        (["jedis"], {"disconnect_clients": "late"}, False),
    ],
)
def test_pause_lasts_through_promotion_only_if_all_client_libraries_tolerate_waiting(
    libraries: list[str], request_: dict[str, Any], is_held: bool
) -> None:
    world = world_with(*map(client, libraries))
    switched(world, **request_)
    assert ("CLIENT UNPAUSE" not in demotions(world)[0]) is is_held
    assert (last_sent_s(world, "CLIENT UNPAUSE") > last_sent_s(world, f"SENTINEL FAILOVER {NAME}")) is is_held


@pytest.mark.parametrize(("library", "is_spared"), [("Lettuce", True), ("", True), ("jedis", False)])
def test_final_disconnect_waits_for_open_transaction_of_lettuce_or_unknown_client(
    library: str, is_spared: bool
) -> None:
    world = world_with(client(library, "x"))
    ended_s: list[float] = []

    def end_soon() -> None:
        ended_s.append(world.now_s + 0.03)
        world.at(ended_s[0], world.nodes[OM].applications.clear)

    world.faults.append(Fault("run", "REPLICAOF NO ONE", R, alone=True, action=end_soon))
    switched(world, target=R)
    assert (last_sent_s(world, "CLIENT KILL TYPE normal") > ended_s[0]) is is_spared


@pytest.mark.parametrize(("delay_s", "is_held"), [(0, False), (0.01, True)])
def test_pause_lasts_through_promotion_for_redis_py_only_in_slow_switchover(delay_s: float, is_held: bool) -> None:
    world = world_with(client("redis-py"))
    slow = Fault("stall", "INFO server", R, delay_s=delay_s)
    world.faults.append(Fault("run", "CLIENT PAUSE 1250", OM, action=lambda: world.faults.append(slow)))
    switched(world)
    assert ("CLIENT UNPAUSE" not in demotions(world)[0]) is is_held


def test_write_gap_includes_delay_of_client_unpause() -> None:
    world = world_with(client("jedis"))
    world.faults.append(Fault("stall", "CLIENT UNPAUSE", OM, alone=True, delay_s=0.2))
    assert switched(world)["write_gap_ms"] >= 200


def test_demotion_caps_number_of_disconnected_workers_and_plan_warns() -> None:
    world = world_with(*[WORKER] * 5000)
    planned = run(world, check_mode=True)
    assert len(unblocked_warnings(planned)) == 1
    assert "UNBLOCKED" in planned["clients"][0]["effect"]
    assert 150 < planned["plan"]["expected_write_stop_ms"] < 400
    assert unblocked_warnings(switched(world)) == unblocked_warnings(planned)
    assert 500 < len(closed_by_demotion(world)) < 1500


@pytest.mark.parametrize(("workers", "all_closed"), [(50, True), (1500, False)])
def test_retry_after_expired_pause_warns_if_not_all_workers_are_disconnected(workers: int, all_closed: bool) -> None:
    world = world_with(*[WORKER] * workers)
    world.faults.append(Fault("stall", "CLIENT PAUSE 1250", OM, delay_s=1.2))
    result = switched(world)
    assert (len(closed_by_demotion(world)) == workers, not unblocked_warnings(result)) == (all_closed, all_closed)


def test_client_libraries_option_identifies_connections_without_lib_name() -> None:
    world = world_with(client(), client("jedis"), client(host="10.7.0.2"))
    result = switched(world, client_libraries=("ioredis", "host:10.7.0.2=other"))
    assert closed_by_demotion(world) == [0]
    assert [group["library"] for group in result["clients"]] == ["ioredis", "jedis", "other"]


@pytest.mark.parametrize("modern", [True, False])
@pytest.mark.parametrize("library", ["", "redis-py", "jedis", "go-redis", "ioredis", "lettuce"])
def test_predicted_client_impact_depends_on_fence_type(library: str, modern: bool) -> None:
    effect = run(world_with(client(library), modern=modern), check_mode=True)["clients"][0]["effect"]
    assert ("NOREPLICAS" in effect) == (not modern)
    assert ("reconnect delay" in effect) == (modern and library in ("ioredis", "lettuce"))


@pytest.mark.parametrize(
    ("selector", "warns"),
    [("user:ap", True), ("user:app", False), ("host:10.7.0.2", True), ("host:10.7.0.0/24", False)],
)
def test_the_plan_warns_of_an_entry_that_matches_no_connection(selector: str, warns: bool) -> None:
    planned = run(world_with(client()), check_mode=True, client_libraries=("ioredis", f"{selector}=redis-py"))
    notes = [note for note in planned["notes"] if "client_libraries" in note]
    assert [note.startswith("warning: entry 2 ") for note in notes] == [True] * warns


def test_disconnect_clients_late_closes_no_connection_at_demotion() -> None:
    world = world_with(WORKER, client("ioredis"))
    result = switched(world, disconnect_clients="late")
    assert closed_by_demotion(world) == []
    assert result["clients"][0]["effect"] == "blocking reads fail with UNBLOCKED"


@pytest.mark.parametrize(
    "fault",
    [
        Fault("stall", f"SENTINEL FAILOVER {NAME}", L0, delay_s=0.15),
        Fault("refuse", f"SENTINEL FAILOVER {NAME}", times=9),
        Fault("lose_after", "REPLICAOF 10.", OM),
        Fault("die_before", "REPLICAOF NO ONE", R, alone=True),
    ],
    ids=["Sentinel promotes", "rollback", "demotion in doubt", "the replica dies"],
)
def test_extended_write_pause_ends_promptly_when_promotion_is_delayed_or_fails(fault: Fault) -> None:
    world = world_with(client("jedis"))
    world.faults.append(fault)
    result = run(world)
    assert fault.struck
    assert world.nodes[OM].pause_until_s - world.demotions[0][0] < 0.5
    assert_truthful(world, result)
    assert_never_split(world)


def test_writes_stay_paused_while_lost_demotion_could_still_execute() -> None:
    world = world_with(client("jedis"))
    world.faults += [Fault("lose_before", "REPLICAOF 10.", OM), Fault("refuse", "CLIENT KILL ID", OM, times=3)]
    assert run(world)["error"] == "demotion_lost"
    unpaused_s = [at_s for at_s, _server, commands in world.exchanges if commands == [("CLIENT", "UNPAUSE")]]
    assert min(unpaused_s) >= last_sent_s(world, "CLIENT KILL ID")


@pytest.mark.parametrize("word", ["REPLICAOF 10.", f"SENTINEL FAILOVER {NAME}"])
def test_run_killed_during_extended_write_pause_loses_no_writes(word: str) -> None:
    world = world_with(client("jedis"))
    world.faults.append(Fault("kill_after", word))
    killed(world)
    assert_truthful(world, run(world, expected_master=OM))
    assert_never_split(world)
    assert world.lost() == 0


def test_result_lists_client_groups_and_whether_they_reached_new_master() -> None:
    world = world_with(client("jedis", more="lib-ver=7.5"), client("jedis", "b", "blpop", "lib-ver=7.5"))
    world.nodes[OM].applications[903] = client(host="10.7.0.2", flags="P", command="subscribe")
    arrival = {950: client("jedis", more="lib-ver=7.5")}
    world.faults.append(
        Fault("run", "REPLICAOF NO ONE", R, alone=True, action=lambda: world.nodes[R].applications.update(arrival))
    )
    assert [it["reached_new_master"] for it in run(world, check_mode=True)["clients"]] == [None, None]
    first, second = switched(world, target=R)["clients"]
    assert first == {
        "host": "10.7.0.1",
        "user": "app",
        "library": "jedis 7.5",
        "connections": 2,
        "blocked": 1,
        "subscribed": 0,
        "effect": "a few errors for each connection in use; blocking reads are closed",
        "reached_new_master": True,
    }
    assert (second["subscribed"], second["reached_new_master"]) == (1, None)


@pytest.mark.parametrize(
    "at_new_master",
    [{0: client("jedis", command="get")}, {950: client("ioredis")}, {950: client("jedis", command="ping")}],
    ids=["a reader from before", "another library", "a health check"],
)
def test_unrelated_connection_from_same_host_does_not_count_as_reconnected_client(
    at_new_master: dict[int, str],
) -> None:
    world = world_with(client("jedis"))
    world.nodes[R].applications = at_new_master
    assert switched(world, target=R)["clients"][0]["reached_new_master"] is None


@pytest.mark.parametrize(
    ("library", "warns", "waits"), [("Lettuce", True, True), ("", True, False), ("redis-py", False, False)]
)
def test_plan_warns_of_possible_spring_stream_listener(library: str, warns: bool, waits: bool) -> None:
    plan = run(world_with(client(library, "b", "xreadgroup")), check_mode=True)["plan"]
    assert any(note.startswith("warning: ") and "cancelOnError" in note for note in plan["notes"]) == warns
    assert (plan["expected_write_stop_ms"] > 50) == waits


def test_lettuce_clients_get_read_from_hint_and_longer_final_wait() -> None:
    worlds = [with_arrival(world_with(client(library)), client(library)) for library in ("Lettuce", "ioredis")]
    assert ["read-from" in switched(world, target=R)["clients"][0]["effect"] for world in worlds] == [True, False]
    assert last_sent_s(worlds[0], "errorstats") > last_sent_s(worlds[1], "errorstats") + 0.3


def idle(row: str, idle_s: int) -> str:
    return row.replace("idle=0", f"idle={idle_s}")


@pytest.mark.parametrize(
    ("before", "after", "waits", "advises"),
    [
        ([client("ioredis")], [], True, True),
        ([client("ioredis", command="get")], [], True, False),
        ([idle(client("ioredis"), 3)], [client("ioredis", command="info")], False, False),
        ([client("ioredis")] * 2, [client("ioredis"), client("ioredis", "P", "subscribe")], True, False),
        ([idle(WORKER, 90)], [], True, True),
        ([client()], [client(command="ping")], True, True),
        ([idle(client(), 3)], [client("redis-py")], False, False),
        ([client("ioredis"), client("redis-py")], [client("redis-py")] * 2, True, True),
        ([idle(client(), 3)], [], False, True),
        ([client("node-redis")], [], True, False),
        ([idle(client(), 90), client(command="get")], [], False, False),
    ],
    ids=[
        "closed with the demotion",
        "its last command was a read",
        "connected, and has not written yet",
        "one of two has arrived",
        "a worker",
        "only a health check",
        "only the new master shows libraries",
        "only another library",
        "a rare writer",
        "a library that is slow to ask Sentinel",
        "no writer",
    ],
)
def test_run_waits_half_a_second_for_busy_writers_and_says_how_to_close_those_not_seen(
    before: list[str], after: list[str], waits: bool, advises: bool
) -> None:
    world, without = with_arrival(world_with(*before), *after), world_with()
    notes = switched(world, target=R)["notes"]
    switched(without, target=R)
    assert world.now_s - without.now_s == pytest.approx(0.5 * waits, abs=0.1)
    assert any(note.endswith(f"send CLIENT KILL TYPE normal to {OM}") for note in notes) == advises


def test_slow_library_gets_no_advice_if_only_the_option_names_it() -> None:
    assert "CLIENT KILL" not in str(switched(world_with(client()), client_libraries=("node-redis",))["notes"])


def test_slow_library_gets_the_advice_if_it_has_come_back_to_the_old_master() -> None:
    world = world_with(client("node-redis"))
    back = {950: client("node-redis", command="client|setinfo")}
    world.faults.append(Fault("run", "errorstats", OM, action=lambda: world.nodes[OM].applications.update(back)))
    assert "CLIENT KILL" in switched(world)["notes"][-1]


@pytest.mark.parametrize(("library", "effect"), [("GlideJava", "does not ask Sentinel"), ("valkey", "errors until")])
def test_plan_forecasts_glide_and_valkey_go(library: str, effect: str) -> None:
    assert effect in run(world_with(client(library)), check_mode=True)["clients"][0]["effect"]


def test_a_new_master_that_does_not_list_its_clients_costs_only_a_note() -> None:
    world = world_with(client())
    world.faults.append(Fault("refuse", "CLIENT LIST", R, times=99, error="NOPERM no permission"))
    result = switched(world, target=R)
    assert result["clients"][0]["reached_new_master"] is None
    assert any(note.startswith(f"it is not known which clients have reached {R}") for note in result["notes"])


def test_truncated_client_table_still_counts_all_connections() -> None:
    world = world_with(*(client(host=f"10.7.0.{number}") for number in range(70)))
    clients = run(world, check_mode=True)["clients"]
    assert (len(clients), sum(it["connections"] for it in clients)) == (51, 70)


@pytest.mark.parametrize(("subscribes", "is_noted"), [("psubscribe", True), ("subscribe", False)])
def test_a_celery_worker_gets_a_note(subscribes: str, is_noted: bool) -> None:
    result = run(world_with(WORKER, client(flags="P", command=subscribes)), check_mode=True)
    assert any("Celery workers seem to run on 10.7.0.1." in note for note in result["plan"]["notes"]) is is_noted


@pytest.mark.parametrize(("saving_s", "pause_ms", "is_warning"), [(0.08, 260, False), (0.3, 2320, True)])
def test_slow_sentinel_disk_increases_predicted_write_pause(saving_s: float, pause_ms: int, is_warning: bool) -> None:
    world = World()
    world.faults.append(Fault("stall", f",{NAME},", L1, delay_s=saving_s))
    result = switched(world)
    assert result["plan"]["expected_write_stop_ms"] == pause_ms
    assert [note.startswith("warning: ") for note in result["notes"] if "disk is slow" in note] == [is_warning]
    assert kinds(result).index("slow_disk") < kinds(result).index("fence_raised")


def test_switchover_with_fast_disks_adds_no_notes() -> None:
    assert switched(World())["notes"] == []
