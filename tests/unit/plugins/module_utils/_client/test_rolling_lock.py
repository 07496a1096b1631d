# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Who holds the lock of a rolling maintenance, and what it keeps from being promoted."""

from __future__ import annotations

import os
import socket
import subprocess
from dataclasses import replace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.rolling_lock import Claim, hold
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import RefusedError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.profile import Profile, parse_clients
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.rolling_lock import lock_name
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.eligibility import assess_for_switchover
from unit.builders import OM, R, S, master_node, replica_node, snapshot
from unit.scripted import ScriptedFleet


def listing(*locks):
    return "".join(
        f"id={number} addr=192.0.2.99:4000{number} name={lock_name(run, turn, map(str, nodes))} idle={idle_s} user=u\n"
        for number, (run, turn, nodes, idle_s) in enumerate(locks, 1)
    )


@pytest.mark.parametrize(
    ("locks", "barred"),
    [
        pytest.param([("a", 1, [R], 0)], [R], id="under maintenance"),
        pytest.param([("a", 1, [], 0)], [], id="between two hosts"),
        pytest.param([("a", 10, [S], 0), ("a", 9, [R], 0)], [S], id="an older connection lingers"),
        pytest.param([("a", 1, [R], 14)], [R], id="a late heartbeat"),
        pytest.param([("a", 1, [R], 15)], [], id="a dead controller"),
    ],
)
def test_switchover_passes_over_a_replica_under_maintenance(locks, barred):
    clients = parse_clients(listing(*locks), 99)
    seen = snapshot(None, [master_node(profile=Profile(clients=clients)), replica_node(R), replica_node(S)])
    assert [it.address for it in assess_for_switchover(seen, 1000) if not it.eligible] == barred
    assert not clients.rows, "it is no application"


def test_claim_stands_only_while_its_run_lives_on_this_machine(tmp_path):
    claim = Claim("a", 1, [], True, socket.gethostname(), os.getpid(), str(tmp_path))
    changes = ({}, {"controller": "elsewhere"}, {"file": str(tmp_path / "gone")}, {"pid": 2**22 + 1})
    assert [replace(claim, **it).stands() for it in changes] == [True, False, False, False]


def test_claim_of_a_killed_run_ends_although_nobody_has_reaped_it(tmp_path):
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE) as run:
        claim = Claim("a", 1, [], True, socket.gethostname(), run.pid, str(tmp_path))
        assert claim.stands()
        run.kill()
        os.waitid(os.P_PID, run.pid, os.WEXITED | os.WNOWAIT)
        assert not claim.stands()


def test_second_run_is_refused_before_it_shows_itself():
    pool = ScriptedFleet([], {OM: lambda _words: listing(("other", 1, [], 0))})
    with pytest.raises(RefusedError, match=r"another rolling maintenance is running: .* comes from 192\.0\.2\.99"):
        hold(pool, Claim("own", 1, [], True, "", os.getpid(), ""), [[str(R), str(OM)]])
    pool.close()
    assert pool.sent(OM) == [("CLIENT", "LIST")]
