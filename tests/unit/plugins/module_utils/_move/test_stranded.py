# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whom a run sends away from the old master, and for how long, with a clock of its own."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.clock import Clock
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.refusals import PUBLISHING, Refusals, senders
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import ClientRow
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.stranded import (
    COMES_BACK_S,
    LONGEST_S,
    QUIET_S,
    Stranded,
    time_to_wait_s,
)
from unit.builders import OM

OWN, READER, WRITER, SENTINEL = 1, 2, 3, 4


@dataclass
class OldMaster(Clock):
    """A replica, the connection to it, and the time. A reader stays there, and a writer is refused every 10 ms until `leaves_at_s`."""

    leaves_at_s: float
    last_command: str | None = "bitop"
    """That of the writer. With `None` it connects for each write, and is never listed."""
    is_master: bool = False
    checks_a_second: int = 0
    at_s: float = 0.0
    closed: list[Any] = field(default_factory=list)

    def now_s(self) -> float:
        return self.at_s

    def sleep(self, seconds: float) -> None:
        self.at_s += seconds

    def query_many(self, commands: list[Sequence[object]], *_more: object, **_options: object) -> list[Any]:
        return [self.answer(command) for command in commands]

    def answer(self, command: Sequence[object]) -> Any:
        refused = 0 if self.last_command == "publish" else int(100 * min(self.at_s, self.leaves_at_s))
        if command[0] == "INFO":
            return (
                f"role:{'master' if self.is_master else 'slave'}\ntotal_error_replies:{refused}\nerrorstat_READONLY:count={refused}\n"
                f"total_connections_received:{0 if self.last_command else refused}\ncmdstat_bitop:calls=0,rejected_calls={refused}\n"
                f"cmdstat_quit:calls={3 + int(self.checks_a_second * self.at_s)}\n"
                "cmdstat_get:calls=9,rejected_calls=0,failed_calls=5"
            )
        if command[1] == "KILL":
            self.closed.append(command[3])
        rows = [(OWN, "", "client|list"), (READER, "", "get"), (SENTINEL, "sentinel-0123abcd-cmd", "publish")]
        if self.last_command and self.at_s < self.leaves_at_s:
            rows.append((WRITER, "shop", self.last_command))
        listing = "\n".join(f"id={it} addr=10.0.0.7:1 name={name} idle=0 flags=N cmd={last}" for it, name, last in rows)
        return OWN if command[1] == "ID" else listing

    def send_away(self, stop: bool = False, accepted: Sequence[str] = ()) -> str:
        stranded = Stranded(OM, self, Refusals(0, quits=3), COMES_BACK_S, 120, accepted)
        return stranded.wait(lambda _address: self, lambda: stop, lambda: None)


def test_only_writers_are_disconnected_from_old_master_until_they_stop_returning() -> None:
    node = OldMaster(leaves_at_s=2)
    assert node.send_away().startswith(f"clients came back to {OM} and could not write for 2.0 s (1 connection from")
    assert set(node.closed) == {WRITER}
    assert node.at_s == pytest.approx(2 + QUIET_S, abs=0.15)


@pytest.mark.parametrize("checks_a_second", [0, 1])
def test_proxy_and_library_are_only_possible_causes_with_or_without_quit(checks_a_second: int) -> None:
    seen, causes = OldMaster(2, checks_a_second=checks_a_second).send_away().split("Possible causes:")
    assert [(word in seen, word in causes) for word in ("proxy", "library")] == [(False, True)] * 2


@pytest.mark.parametrize(
    ("leaves_at_s", "text"),
    [(2, "What they sent with PUBLISH meanwhile did not reach"), (999, "warning: clients still sent PUBLISH")],
)
def test_publisher_is_closed_and_named_but_sentinel_is_spared(leaves_at_s: float, text: str) -> None:
    node = OldMaster(leaves_at_s, last_command="publish")
    assert text in node.send_away(accepted=["publish"])
    assert set(node.closed) == {WRITER}


def test_anonymous_publisher_beside_a_subscriber_counts_only_if_sentinels_have_names() -> None:
    publisher = ClientRow(7, "", "10.0.0.7:1", flags="N", command="spublish")
    subscriber = ClientRow(8, "", "10.0.0.7:2", flags="P", command="subscribe")
    sentinel = ClientRow(9, "sentinel-0123abcd-cmd", "10.0.0.7:3", flags="N", command="publish")
    assert senders([publisher], PUBLISHING) == senders([publisher, subscriber, sentinel], PUBLISHING) == [publisher]
    assert senders([publisher, subscriber], PUBLISHING) == []


def test_disconnecting_persistent_writer_stops_at_time_limit() -> None:
    node = OldMaster(leaves_at_s=999)
    assert "1 connection from 10.0.0.7 (shop)): closing their connections did not help" in node.send_away()
    assert LONGEST_S <= node.at_s <= LONGEST_S + 0.5


def test_readers_are_also_disconnected_if_writer_cannot_be_identified() -> None:
    node = OldMaster(leaves_at_s=1, last_command="get")
    node.send_away()
    assert set(node.closed) == {READER, WRITER}


def test_client_that_connects_for_each_write_is_watched_until_its_refusals_end() -> None:
    node = OldMaster(2, last_command=None)
    assert node.send_away().startswith(f"clients came back to {OM} and could not write for 2.0 s. Possible causes")
    assert node.closed == []
    note = OldMaster(999, last_command=None).send_away()
    assert (note.startswith(f"warning: {OM} still refused writes after 15."), "failback" in note) == (True, True)


@pytest.mark.parametrize("node", [OldMaster(0), OldMaster(0.05, last_command=None)], ids=["nobody", "on its way out"])
def test_no_client_is_disconnected_without_persistent_writer_connection(node: OldMaster) -> None:
    assert (node.send_away(), node.closed) == ("", [])
    assert node.at_s == pytest.approx(COMES_BACK_S, abs=0.11)


def test_no_client_is_disconnected_if_old_master_is_master_again() -> None:
    node = OldMaster(9, is_master=True)
    assert (node.send_away(), node.closed) == (f"{OM} was a master again while its clients were being disconnected", [])


def test_cancelled_run_does_not_wait_for_returning_writers() -> None:
    node = OldMaster(9)
    node.send_away(stop=True)
    assert node.at_s == 0


@pytest.mark.parametrize(
    ("command", "idle_s", "now", "wait_s"),
    [
        ("get", 0, Refusals(0, quits=5), 0),
        ("set", 0, Refusals(0), 0),
        ("set", 30, Refusals(4, quits=5), 0),
        ("get", 0, Refusals(4, connections=9), 0),
        ("set", 0, Refusals(4, connections=9), COMES_BACK_S),
        ("get", 0, Refusals(40, connections=9), COMES_BACK_S),
        ("set", 0, Refusals(None), COMES_BACK_S),
        ("set", 0, Refusals(0, quits=5), QUIET_S),
    ],
    ids=[
        "a reader behind a proxy",
        "nobody was refused",
        "an idle connection",
        "the refused have left",
        "a writer has stayed",
        "somebody is refused again and again",
        "Redis 6.0",
        "a writer behind a proxy",
    ],
)
def test_run_waits_only_if_writers_may_reconnect_to_old_master(
    command: str, idle_s: int, now: Refusals, wait_s: float
) -> None:
    rows = [ClientRow(7, "", "10.0.0.7:1", flags="N", command=command, idle_s=idle_s)]
    assert time_to_wait_s(rows, now, Refusals(0)) == wait_s
