# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which clients stop the restart of a node that cannot keep its role."""

from __future__ import annotations

import itertools

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.clock import Clock
from ansible_collections.redis_ha.sentinel.plugins.module_utils._restart import gate
from unit.builders import R
from unit.scripted import ScriptedFleet

DEMOTED = "role:slave\ncmdstat_replicaof:calls=1\n"
FAILED_REWRITE = "cmdstat_config|rewrite:calls=1,failed_calls=1\n"
REFUSING = "total_error_replies:{0}\nerrorstat_READONLY:count={0}\n"
ASKED = "total_error_replies:0\ncmdstat_role:calls={0}\n"


class Hurried(Clock):
    slept_s = 0.0

    def now_s(self):
        return Hurried.slept_s

    def sleep(self, seconds):
        Hurried.slept_s += seconds


@pytest.mark.parametrize(
    ("info", "command", "is_unsaved", "until", "said", "waited_s"),
    [
        pytest.param(DEMOTED + REFUSING, "set", True, 99, "refusing the writes of 1 conn", 15, id="a writer"),
        pytest.param(DEMOTED + FAILED_REWRITE + REFUSING, "set", False, 99, "refusing", 15, id="a failed rewrite"),
        pytest.param(DEMOTED, "set", True, 99, "refusing", 15, id="Redis 6.0"),
        pytest.param(DEMOTED + ASKED, "role", True, 99, "asked for its ROLE by 1 conn", 15, id="a proxy"),
        pytest.param(DEMOTED + REFUSING, "set", True, 3, "", 8, id="a writer that moves on"),
        pytest.param(DEMOTED + ASKED + "keyspace_hits:{0}", "role", True, 99, "", 2, id="a reader"),
        pytest.param(DEMOTED + ASKED + "cmdstat_info:calls={0}", "role", True, 99, "", 2, id="our modules"),
        pytest.param(DEMOTED + REFUSING, "set", False, 99, "", 0, id="a saved role"),
        pytest.param("role:slave\n" + REFUSING, "set", True, 99, "", 0, id="always a replica"),
    ],
)
def test_gate(info, command, is_unsaved, until, said, waited_s, monkeypatch):
    monkeypatch.setattr(gate, "Clock", Hurried)
    monkeypatch.setattr(Hurried, "slept_s", 0.0)
    counts = (min(count, until) for count in itertools.count())
    clients = f"id=5 addr=192.0.2.99:40000 name= idle=0 flags=N db=0 cmd={command} user=default\n"
    pool = ScriptedFleet([], {R: lambda words: info.format(next(counts)) if words[0] == "INFO" else clients})
    found = gate.endangered(pool, [R], [R] * is_unsaved, [])
    pool.close()
    assert [said in text for text in found.values()] == [True] * bool(said)
    assert waited_s <= Hurried.slept_s < waited_s + gate.STEP_S


@pytest.mark.parametrize(("is_unsaved", "is_roleless"), list(itertools.product([False, True], repeat=2)))
def test_node_that_was_always_a_replica_may_return_as_master_if_its_file_stays_without_a_role(is_unsaved, is_roleless):
    found = gate.may_return_as_master(gate.Reading("role:slave\n", ()), is_unsaved, is_roleless)
    assert found == (is_unsaved and is_roleless)
