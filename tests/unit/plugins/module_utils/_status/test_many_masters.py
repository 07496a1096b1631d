# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The checks of all masters at once, against the simulated deployment."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.context import Thresholds
from ansible_collections.redis_ha.sentinel.plugins.module_utils._status import main
from unit.builders import NAME, OM
from unit.fake_connection import FakeClock, FakePool
from unit.world import World


@pytest.fixture
def pool(monkeypatch):
    world = World(1)
    monkeypatch.setattr(main, "Clock", lambda: FakeClock(world))
    monkeypatch.setattr(FakePool, "another", lambda _pool: FakePool(world))
    return FakePool(world)


@pytest.mark.parametrize(("phase", "with_probes"), [("before", False), ("after", True)])
def test_healthy_master_has_no_failed_check_and_no_blocked_replica(pool, phase, with_probes):
    (found,) = main.check_many(pool, Thresholds(), [NAME], phase, 0, with_probes)
    assert found["checks"]
    assert [it for it in found["checks"] if it["status"] == "critical"] == []
    assert (found["promotion_blockers"], found["snapshot"]["master"]) == ([], str(OM))


def test_unknown_master_gets_a_message_and_does_not_fail_the_others(pool):
    known, unknown = main.check_many(pool, Thresholds(), [NAME, "other"], "before", 0, with_probes=False)
    assert ("checks" in known, list(unknown), "other" in unknown["msg"]) == (True, ["msg"], True)


def test_status_of_one_master_finds_it_healthy(pool):
    examined = main.examine_one(pool, NAME, Thresholds())
    assert examined.checks
    assert [it.name for it in examined.checks if it.status == "critical"] == []
