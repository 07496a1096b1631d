# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""How the controller takes the lock of a rolling maintenance, and waits for that of a killed run."""

from __future__ import annotations

import itertools
from types import SimpleNamespace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._action import rolling_lock

TAKEN = {"failed": True, "error": "another_maintenance"}


@pytest.fixture
def now_s(monkeypatch, tmp_path):
    slept, turns = [], itertools.count()
    clock = SimpleNamespace(monotonic=lambda: sum(slept), sleep=slept.append, time_ns=lambda: next(turns))
    monkeypatch.setattr(rolling_lock, "time", clock)
    monkeypatch.setattr(rolling_lock, "constants", SimpleNamespace(DEFAULT_LOCAL_TMP=str(tmp_path)))
    return clock.monotonic


@pytest.mark.parametrize(("free_after_s", "is_taken"), [(0, True), (16, True), (60, False)])
def test_waits_out_a_killed_run_but_not_a_living_one(now_s, tmp_path, free_after_s, is_taken):
    lines = []
    result = rolling_lock.take(
        lambda _claim: {"_lock": {"is_leased": False}} if now_s() >= free_after_s else dict(TAKEN),
        print,
        [],
        lines.append,
    )
    assert (result, len(lines), now_s() < 20) == ({} if is_taken else TAKEN, bool(free_after_s), True)
    assert len(list(tmp_path.iterdir())) == is_taken


def test_next_claim_withdraws_the_last_one_and_a_lease_is_renewed_until_the_release(now_s, monkeypatch):
    claims, background = [], []

    def ask(claim):
        claims.append(claim)
        if len(claims) == 4:
            rolling_lock.release()
        return {"_lock": {"is_leased": True, "groups": [["a:1"]]}}

    monkeypatch.setattr(rolling_lock, "detach", background.append)
    rolling_lock.take(ask, ask, ["a:1"], print)
    rolling_lock.take(ask, ask, [], print)
    assert [claim.stands() for claim in claims] == [False, True]
    # Each session ends at once, as when the delegate has gone.
    monkeypatch.setattr(rolling_lock, "_run_session", lambda renew, claim: renew(claim))
    monkeypatch.setattr(rolling_lock, "detach", lambda work: work() and 7)
    monkeypatch.setattr(rolling_lock.os, "waitpid", lambda _pid, _options: (7, 0))
    for keep_renewing in background:
        keep_renewing()
    assert [(it.turn, it.lease_s, it.groups) for it in claims[2:]] == [(1, 45, [["a:1"]])] * 2


@pytest.mark.parametrize(
    ("took_s", "is_leased", "leases_s"), [(1, True, [12]), (15, True, [12, 42]), (15, False, [12])]
)
def test_slow_delegate_gets_a_lease_that_outlasts_its_first_renewal(now_s, monkeypatch, took_s, is_leased, leases_s):
    asked_s = []

    def ask(claim):
        asked_s.append(claim.lease_s)
        rolling_lock.time.sleep(took_s)
        return {"_lock": {"is_leased": is_leased, "groups": [["a:1"]]}}

    monkeypatch.setattr(rolling_lock, "detach", lambda _work: 0)
    rolling_lock.take(ask, print, [], print)
    assert asked_s == leases_s
