# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The watch over a failover that Sentinel makes: what is noted of each server, since when, and that nothing is noted twice."""

from __future__ import annotations

import threading
import time
from collections.abc import Callable, Iterator
from types import SimpleNamespace
from typing import Any, cast

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import LinkError, ReplyError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import Event, parse_event
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import Snapshot
from ansible_collections.redis_ha.sentinel.plugins.module_utils._watch.poller import Poller
from ansible_collections.redis_ha.sentinel.plugins.module_utils._watch.timing import (
    SILENT_S,
    LastAnswer,
    NodeSample,
    Watched,
    WatchState,
    verdict,
)
from ansible_collections.redis_ha.sentinel.plugins.modules import watch_failover
from unit.builders import L0, L1, L2, NAME, OM, R, S, master_node, replica_node, snapshot
from unit.scripted import Answer, ScriptedFleet
from unit.situations import dead, nodes, unreachable, views

BEGAN_S = 100.0
REAL_S = time.monotonic
AGAIN = 2
"""How many further polls to wait for. The first begins after whatever a test has changed. Once the second begins, the first has been noted."""


def as_node(master: Address | None, offset: int = 700, link: str = "up", second_offset: int = -1) -> Answer:
    """Answers as a data node that follows a master, or is one."""
    lines = [f"role:{'slave' if master else 'master'}", f"master_repl_offset:{offset}"]
    lines += [f"second_repl_offset:{second_offset}"]
    if master:
        lines += [f"master_host:{master.host}", f"master_port:{master.port}", f"master_link_status:{link}"]
    return lambda _command: "\r\n".join(lines)


def as_sentinel(named: Address | None) -> Answer:
    """Answers as a Sentinel that reports a master, or does not know it."""
    return lambda _command: [named.host, str(named.port)] if named else None


def stopped(_command: object) -> Any:
    """Takes a question and does not answer it, as a process that is stopped."""
    raise LinkError(str(OM), "the reply timed out", sent=True)


class WatchedPool(ScriptedFleet):
    """A healthy deployment that can be watched."""

    def __init__(self) -> None:
        servers: dict[Address, Answer | None] = {OM: as_node(None), R: as_node(OM), S: as_node(OM)}
        servers.update({sentinel: as_sentinel(OM) for sentinel in (L0, L1, L2)})
        super().__init__([L0], servers)
        self.polls: dict[Address, int] = dict.fromkeys(servers, 0)
        self.without_events: set[Address] = set()
        self.listeners: dict[Address, Callable[[Address, float, Event], None]] = {}

    def answer(self, address: Address) -> Answer | None:
        self.polls[address] += 1
        return super().answer(address)

    def listen(self, address: Address, on_event: Callable[[Address, float, Event], None]) -> None:
        if address in self.without_events:
            raise LinkError(str(address), "it sends no events")
        self.listeners[address] = on_event

    def ip_addresses(self, host: str) -> tuple[str, ...]:
        return ({"redis-1": OM.host}.get(host, host),)


class Watch:
    """A watch with a clock of its own, which only the test moves on."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch) -> None:
        self.now_s = BEGAN_S
        self.pool = WatchedPool()
        monkeypatch.setattr(time, "monotonic", lambda: self.now_s)

    def of(self, seen: Snapshot | None = None) -> Poller:
        return Poller(self.pool, seen or snapshot(), OM)

    def poll(self, *servers: Address) -> None:
        """Wait until each of these servers was looked at, and its answer was noted."""
        polls = self.pool.polls
        wanted = {server: polls[server] + AGAIN for server in servers or polls}
        limit_s = REAL_S() + 20
        while any(polls[server] < number for server, number in wanted.items()):
            assert REAL_S() < limit_s, f"no more looks at {wanted}: {polls}"
            time.sleep(0.002)


@pytest.fixture
def watch(monkeypatch: pytest.MonkeyPatch) -> Iterator[Watch]:
    watch = Watch(monkeypatch)
    yield watch
    watch.pool.close()


def test_unchanged_server_state_is_recorded_once(watch: Watch) -> None:
    with watch.of() as poller:
        watch.poll()
        watch.now_s += 0.5
        watch.poll()
        seen = poller.watched()
    assert seen.states == {
        OM: (NodeSample(BEGAN_S, True, is_master=True),),
        R: (NodeSample(BEGAN_S, True, follows=OM, link_up=True),),
        S: (NodeSample(BEGAN_S, True, follows=OM, link_up=True),),
    }
    assert seen.named == dict.fromkeys((L0, L1, L2), ((BEGAN_S, OM),))
    assert seen.last_answers[OM] == LastAnswer(BEGAN_S + 0.5, 700)
    assert (seen.began_s, seen.old_master, seen.replid_ended_at) == (BEGAN_S, OM, None)
    assert seen.waited_for == {R, S}
    assert seen.asked == {L0, L1, L2}


def test_poller_sends_only_info_replication_and_get_master_addr(watch: Watch) -> None:
    with watch.of():
        watch.poll()
    assert {command for node in (OM, R, S) for command in watch.pool.sent(node)} == {("INFO", "replication")}
    assert {command for sentinel in (L0, L1, L2) for command in watch.pool.sent(sentinel)} == {
        ("SENTINEL", "GET-MASTER-ADDR-BY-NAME", NAME)
    }


def test_polling_threads_stop_when_watch_ends(watch: Watch) -> None:
    # Threads of other tests may end meanwhile.
    before = set(threading.enumerate())
    with watch.of():
        watch.poll()
        asking = set(threading.enumerate()) - before
        assert len(asking) == len((OM, R, S, L0, L1, L2))
    assert not any(thread.is_alive() for thread in asking)


@pytest.mark.parametrize("silence", [stopped, None], ids=["process stopped", "connection refused"])
def test_outage_is_recorded_after_threshold_and_dated_from_last_reply(watch: Watch, silence: Answer | None) -> None:
    with watch.of() as poller:
        watch.poll()
        watch.now_s += 7.0
        watch.poll()
        watch.pool.servers[OM] = silence
        watch.now_s += SILENT_S - 0.01
        watch.poll()
        assert poller.watched().states[OM] == (NodeSample(BEGAN_S, True, is_master=True),)
        watch.now_s += 0.02
        watch.poll()
        seen = poller.watched()
    assert seen.states[OM][1:] == (NodeSample(BEGAN_S + 7.0, answers=False),)
    assert seen.last_answers[OM] == LastAnswer(BEGAN_S + 7.0, 700)


def test_last_offset_of_old_master_ignores_data_received_later_as_replica(watch: Watch) -> None:
    """It comes back before every other replica follows the new master, and has received new writes by then."""
    with watch.of() as poller:
        watch.poll()
        watch.pool.servers[OM] = None
        watch.now_s += SILENT_S
        watch.poll()
        watch.pool.servers[OM] = as_node(R, offset=900)
        watch.now_s += 1.0
        watch.poll()
        seen = poller.watched()
    assert seen.states[OM][-1].follows == R
    assert seen.last_answers[OM] == LastAnswer(BEGAN_S, 700)


def test_server_that_never_answers_is_recorded_unreachable_from_start(watch: Watch) -> None:
    watch.pool.servers.update({S: None, L2: None})
    with watch.of() as poller:
        watch.poll()
        assert S not in poller.watched().states
        watch.now_s += SILENT_S
        watch.poll()
        seen = poller.watched()
    assert seen.states[S] == (NodeSample(BEGAN_S, answers=False),)
    assert seen.named[L2] == ((BEGAN_S, None),)
    assert seen.asked == {L0, L1}, "who answers nothing cannot name the new master"


def test_server_replying_with_errors_counts_as_unreachable(watch: Watch) -> None:
    watch.pool.servers[R] = lambda _command: ReplyError(str(R), "LOADING", "Redis is loading the dataset in memory")
    watch.pool.servers[L1] = lambda _command: ReplyError(str(L1), "NOPERM", "no")
    with watch.of() as poller:
        watch.now_s += SILENT_S
        watch.poll()
        seen = poller.watched()
    assert seen.states[R] == (NodeSample(BEGAN_S, answers=False),)
    assert seen.asked == {L0, L2}


def test_promotion_is_recorded_with_final_offset_of_old_replid(watch: Watch) -> None:
    with watch.of() as poller:
        watch.poll()
        watch.now_s += 1.0
        watch.pool.servers[R] = as_node(None, offset=720, second_offset=701)
        watch.pool.servers[L0] = as_sentinel(R)
        watch.poll()
        watch.now_s += 1.0
        watch.pool.servers[S] = as_node(R, link="down")
        watch.poll()
        watch.now_s += 1.0
        watch.pool.servers[S] = as_node(R)
        watch.poll()
        seen = poller.watched()
    assert seen.states[R][1:] == (NodeSample(BEGAN_S + 1.0, True, is_master=True),)
    assert seen.replid_ended_at == 700, "its own history begins with the next byte"
    assert seen.named[L0] == ((BEGAN_S, OM), (BEGAN_S + 1.0, R))
    assert seen.states[S][1:] == (
        NodeSample(BEGAN_S + 2.0, True, follows=R, link_up=False),
        NodeSample(BEGAN_S + 3.0, True, follows=R, link_up=True),
    )


@pytest.mark.parametrize(
    ("wanted", "good", "lacks"), [("2", 1, True), ("2", 2, False), (None, 0, True), (None, 1, False)]
)
def test_a_master_with_too_few_good_replicas_is_noted(watch: Watch, wanted: str | None, good: int, lacks: bool) -> None:
    config = {"min-replicas-to-write": wanted, "min-replicas-max-lag": "10"} if wanted else {}
    watch.pool.servers[R] = lambda command: f"{as_node(None)(command)}\r\nmin_slaves_good_slaves:{good}"
    with watch.of(snapshot(nodes=nodes(replica_node(R, config=config)))) as poller:
        watch.poll(R)
        assert poller.watched().states[R] == (NodeSample(BEGAN_S, True, is_master=True, lacks_replicas=lacks),)


def test_final_offset_of_old_replid_is_unknown_with_two_new_masters(watch: Watch) -> None:
    watch.pool.servers[R] = as_node(None, second_offset=701)
    watch.pool.servers[S] = as_node(None, second_offset=651)
    with watch.of() as poller:
        watch.poll()
        assert poller.watched().replid_ended_at is None


def test_sentinel_is_tracked_again_after_becoming_reachable(watch: Watch) -> None:
    watch.pool.servers[L2] = None
    with watch.of() as poller:
        watch.now_s += SILENT_S
        watch.poll()
        watch.pool.servers[L2] = as_sentinel(OM)
        watch.now_s += 1.0
        watch.poll()
        seen = poller.watched()
    assert seen.named[L2] == ((BEGAN_S, None), (BEGAN_S + SILENT_S + 1.0, OM))
    assert L2 in seen.asked


def test_sentinel_not_monitoring_master_is_recorded_as_reporting_none(watch: Watch) -> None:
    watch.pool.servers[L1] = as_sentinel(None)
    with watch.of() as poller:
        watch.poll()
        assert poller.watched().named[L1] == ((BEGAN_S, None),)


def test_hostname_of_master_is_resolved_to_its_known_address(watch: Watch) -> None:
    name = Address("redis-1", OM.port)
    watch.pool.servers.update({R: as_node(name), L1: as_sentinel(name), S: as_node(Address("10.0.9.9", 1))})
    with watch.of() as poller:
        watch.poll()
        seen = poller.watched()
    assert seen.states[R][0].follows == OM
    assert seen.named[L1] == ((BEGAN_S, OM),)
    assert seen.states[S][0].follows == Address("10.0.9.9", 1), "one that nobody knows stays as it is"


def test_initially_unreachable_servers_are_neither_polled_nor_awaited(watch: Watch) -> None:
    known = views()
    with watch.of(snapshot([*known[:2], dead(known[2])], nodes(unreachable(S)))) as poller:
        watch.poll(OM, R, L0, L1)
        seen = poller.watched()
    assert watch.pool.polls[S] == watch.pool.polls[L2] == 0
    assert seen.waited_for == {R}
    assert seen.asked == {L0, L1}


def test_poller_records_events_and_failed_subscriptions_per_sentinel(watch: Watch) -> None:
    watch.pool.without_events.add(L1)
    event = parse_event("+sdown", f"master {NAME} {OM.host} {OM.port}")
    with watch.of() as poller:
        watch.pool.listeners[L0](L0, BEGAN_S + 5.1, event)
        seen = poller.watched()
    assert seen.events == ((L0, BEGAN_S + 5.1, event),)
    assert watch.pool.listeners.keys() == {L0, L2}
    assert poller.unsubscribed == {L1: f"{L1}: it sends no events"}


@pytest.mark.parametrize(
    ("run_id", "named", "error"),
    [
        ("first", OM, "master_not_stopped"),
        ("second", OM, "master_came_back"),
        (None, OM, "master_not_stopped"),
        ("second", R, "master_not_stopped"),
    ],
    ids=["same process", "restarted", "it does not tell", "a Sentinel has moved it"],
)
def test_quick_master_restart_is_detected_by_changed_run_id(
    monkeypatch: pytest.MonkeyPatch, run_id: str | None, named: Address, error: str
) -> None:
    server_info = f"run_id:{run_id}" if run_id else ReplyError(str(OM), "NOPERM", "no")
    pool = WatchedPool()
    pool.servers[OM] = lambda command: server_info if "server" in command else as_node(None)(command)
    pool.servers.update(dict.fromkeys((L0, L1, L2), as_sentinel(named)))
    seen = snapshot(nodes=nodes(master_node(run_id="first")))
    monkeypatch.setattr(watch_failover, "take_snapshot", lambda *_args, **_kwargs: seen)

    def time_is_up_once_all_are_heard(watched: Watched, *_times_s: float) -> WatchState:
        return verdict(watched, watched.began_s + (2 if len(watched.asked) == 3 else 0), 1, 1)

    monkeypatch.setattr(watch_failover, "verdict", time_is_up_once_all_are_heard)
    monkeypatch.setattr(time, "monotonic", lambda: BEGAN_S)
    params = {"ready_file": None, "master_name": NAME, "expected_master": None, "stop_timeout": 1, "timeout": 1}
    result = watch_failover.watch(cast(Any, SimpleNamespace(params=params, check_mode=False)), pool)
    pool.close()
    assert result["error"] == error
