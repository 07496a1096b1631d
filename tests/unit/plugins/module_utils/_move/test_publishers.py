# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Publishers that the old master's list of clients does not show, with a clock of its own."""

from __future__ import annotations

from dataclasses import dataclass, field
from types import SimpleNamespace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.clock import Clock
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import LinkError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.refusals import PUBLISHING, Refusals
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.publishers import Publishers, may_hide_publishers
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.stranded import QUIET_S, Stranded
from unit.builders import OM, R, master_node, snapshot


@dataclass
class Masters(Clock):
    """The new master replicates 1,000 messages a second. A proxy leads one client to the old one until `switch_s`."""

    every_s: float
    last_command: str = "publish"
    switch_s: float = 4.0
    messages_each_time: int = 1
    lags_until_s: float = 0.0
    lag_s: float = 0.0
    repeated_hellos: int = 0
    is_master_dead: bool = False
    at_s: float = 0.0
    place: object = None
    local_messages: int = 0
    closed: list = field(default_factory=list)

    def now_s(self):
        return self.at_s

    def sleep(self, seconds):
        times = int((self.at_s + seconds) // self.every_s - self.at_s // self.every_s)
        self.at_s += seconds
        if times:
            self.place = self.place or (OM if self.at_s < self.switch_s else R)
            self.local_messages += times * self.messages_each_time * (self.place == OM)

    def answer(self, node, command):
        if node == R and self.is_master_dead:
            raise LinkError(str(R), "Connection refused")
        if command[0] == "INFO":
            offset = int(1000 * (self.at_s - self.lag_s * (node == OM))) * (node == R or self.at_s >= self.lags_until_s)
            hellos = 3 * int((self.at_s + 1) // 2) + self.repeated_hellos * (self.at_s > 1)
            calls = offset + (node == OM) * (self.local_messages + hellos)
            return f"total_error_replies:0\nmaster_repl_offset:{offset}\ncmdstat_publish:calls={calls}"
        if command[1] == "KILL":
            self.closed.append(command[3])
            self.place = None
        rows = ["id=2 addr=10.0.0.7:1 name=sentinel-0123abcd-cmd idle=0 flags=N cmd=publish"]
        rows += [f"id=3 addr=10.0.0.7:2 name= idle=0 flags=N cmd={self.last_command}"] * (self.place == node)
        return 1 if command[1] == "ID" else "\n".join(rows)

    def node(self, address):
        return SimpleNamespace(query_many=lambda commands, *_, **__: [self.answer(address, it) for it in commands])

    def watch(self):
        publishers = Publishers(R, 3, expected=int(self.last_command == "publish"))
        stranded = Stranded(OM, self, Refusals(0), QUIET_S, 120, PUBLISHING, publishers)
        return stranded.wait(self.node, lambda: False, lambda: None)


UNSEEN = [(0.1, "get"), (0.01, "exec"), (3.2, "publish")]


@pytest.mark.parametrize(("every_s", "last_command"), UNSEEN)
def test_hidden_or_rare_publisher_is_closed_until_it_reaches_the_new_master(every_s, last_command):
    masters = Masters(every_s, last_command)
    assert "What they sent with PUBLISH" in masters.watch()
    assert (masters.place, set(masters.closed)) == (R, {3})


@pytest.mark.parametrize(("every_s", "last_command"), UNSEEN)
def test_hidden_or_rare_publisher_that_stays_is_named_in_a_warning(every_s, last_command):
    note = Masters(every_s, last_command, switch_s=99).watch()
    assert (note.startswith("warning: "), "1 connection from 10.0.0.7" in note) == (True, True)


@pytest.mark.parametrize("lag", [{"lag_s": 0.002}, {"lags_until_s": 2.0}])
def test_hidden_publisher_is_found_although_the_old_master_lags(lag):
    masters = Masters(0.01, "get", **lag)
    masters.watch()
    assert masters.place == R


@pytest.mark.parametrize("trouble", [{}, {"lag_s": 0.002}, {"lags_until_s": 0.7}, {"repeated_hellos": 25}])
def test_replicated_messages_and_hellos_close_no_reader(trouble):
    masters = Masters(0.01, "get", messages_each_time=0, **trouble)
    assert (masters.watch(), masters.closed) == ("", [])


@pytest.mark.parametrize(
    ("masters", "waited_s"),
    [(Masters(1, switch_s=0), QUIET_S), (Masters(99), 6), (Masters(99, is_master_dead=True), QUIET_S)],
    ids=["arrived", "gone", "dead master"],
)
def test_run_waits_longer_only_while_the_new_master_shows_a_publisher_missing(masters, waited_s):
    assert (masters.watch(), masters.at_s) == ("", pytest.approx(waited_s, abs=0.5))


@pytest.mark.parametrize(
    ("info", "counters", "is_watched"),
    [
        ({"pubsub_channels": "1"}, Refusals(quits=9, messages=9000), False),
        ({"pubsub_channels": "2"}, Refusals(messages=300), False),
        ({"pubsub_channels": "2"}, Refusals(messages=9000), True),
        ({"pubsub_patterns": "1"}, Refusals(quits=9), True),
    ],
)
def test_hidden_publishers_are_looked_for_only_with_subscribers_and_a_proxy_or_messages(info, counters, is_watched):
    state = snapshot(nodes=[master_node(info={"uptime_in_seconds": "100", **info})])
    assert may_hide_publishers(state, OM, counters) == is_watched
