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
        lambda _claim: {"_lock": {"is_leased": False}} if now_s() >= free_after_s else dict(TAKEN), [], lines.append
    )
    assert (result, len(lines), now_s() < 20) == ({} if is_taken else TAKEN, bool(free_after_s), True)
    assert len(list(tmp_path.iterdir())) == is_taken


def test_next_claim_withdraws_the_last_one_and_a_lease_is_renewed_until_the_release(now_s, monkeypatch):
    claims, renewals = [], []

    def ask(claim):
        claims.append(claim)
        if len(claims) == 4:
            rolling_lock.release()
        return {"_lock": {"is_leased": True, "groups": [["a:1"]]}}

    monkeypatch.setattr(rolling_lock, "detach", renewals.append)
    rolling_lock.take(ask, ["a:1"], print)
    rolling_lock.take(ask, [], print)
    assert [claim.stands() for claim in claims] == [False, True]
    for renew in renewals:
        renew()
    assert [(it.turn, it.is_checked, it.groups) for it in claims[2:]] == [(1, False, [["a:1"]])] * 2
