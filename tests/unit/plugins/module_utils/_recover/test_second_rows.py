# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Recoveries in the model, where a Sentinel lists a node at two addresses, or at its own host's loopback."""

from __future__ import annotations

import contextlib

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from unit.faults import Killed
from unit.recovery_model import LOOPBACK, NODES, SENTINELS, Model

from lab.faults.random_outages import inject_random_faults, recover_and_verify

A, B, C = NODES
SECOND = Address("10.0.1.2", 6379)


def list_twice(model, second):
    """The Sentinel on B's host also lists B at another address."""
    model.second_addresses[SECOND] = B
    model.sentinels[SENTINELS[1]].replicas.append(second)


def outage(second, is_other_current):
    model = Model()
    list_twice(model, second)
    if not is_other_current:
        model.follow(2, None)
    model.write(0, "last")
    model.kill(0, replicas_wait=True)
    return model


def masters_a_minute_later(model):
    for _second in range(60):
        model.sleep(1)
    return model.masters()


def resets(model):
    return [order.split()[0] for order in model.orders if "RESET mymaster" in order]


with_each_address = pytest.mark.parametrize("second", [SECOND, LOOPBACK], ids=str)


@with_each_address
def test_model_converts_the_second_row_of_a_master(second):
    model = outage(second, is_other_current=True)
    model.promote(1)
    sentinel = model.sentinels[SENTINELS[1]]
    sentinel.master, sentinel.replicas = B, [A, C, second]
    assert masters_a_minute_later(model) == []


@with_each_address
def test_equally_fresh_node_is_preferred(second):
    model = outage(second, is_other_current=True)
    assert model.recover(accept_loss=True)["outcome"] == "switched"
    assert (masters_a_minute_later(model), resets(model)) == ([2], [])


@with_each_address
def test_fresher_node_is_promoted_and_only_its_second_row_is_reset(second):
    model = outage(second, is_other_current=False)
    assert "SENTINEL RESET" in str(model.recover(accept_loss=True, check_mode=True)["notes"])
    assert model.recover(accept_loss=True)["outcome"] == "switched"
    assert (masters_a_minute_later(model), resets(model)) == ([1], [str(SENTINELS[1])])
    assert (model.node(2).master, model.node(2).keys) == (B, {"last"})
    assert A in model.sentinels[SENTINELS[1]].replicas, "it must still demote the old master"


def test_refused_reset_is_not_green():
    model = outage(SECOND, is_other_current=False)
    model.refused = {"SENTINEL RESET"}
    result = model.recover(accept_loss=True)
    assert (result["outcome"], model.masters()) == ("incomplete", [1])
    assert f"Send it SENTINEL RESET mymaster at once, or it will make {B} a replica of itself" in result["msg"]


@pytest.mark.parametrize("is_converted", [False, True])
def test_second_row_of_the_reported_master_is_removed(is_converted):
    model = Model()
    model.sentinels[SENTINELS[0]].replicas.append(LOOPBACK)
    if is_converted:
        assert masters_a_minute_later(model) == []
    assert model.recover()["outcome"] == "switched"
    assert (masters_a_minute_later(model), model.recover()["changed"]) == ([0], False)


@pytest.mark.parametrize("order", range(12))
def test_rerun_after_a_kill_leaves_a_master_that_stays(order):
    model = outage(LOOPBACK, is_other_current=False)
    model.kill_the_module_at(order)
    with contextlib.suppress(Killed):
        model.recover(accept_loss=True)
    model.before_order = lambda _address, _command: None
    assert not model.recover(accept_loss=True).get("failed")
    assert masters_a_minute_later(model) == [1]


def test_working_master_is_left_alone_and_the_sentinel_that_monitors_loopback_is_named():
    model = Model()
    model.sentinels[SENTINELS[0]].master = LOOPBACK
    result = model.recover()
    assert (result["outcome"], result["old_master"], model.orders) == ("unchanged", A.as_result(), [])
    assert f"Sentinel {SENTINELS[0]}: it monitors {A} as {LOOPBACK}" in str(result["notes"])


@pytest.mark.parametrize("is_monitored", [False, True])
def test_replica_that_follows_its_own_loopback_is_told_the_real_address(is_monitored):
    model = Model()
    model.sentinels[SENTINELS[0]].master = LOOPBACK if is_monitored else A
    model.node(1).master, model.node(1).linked = LOOPBACK, False
    assert model.recover()["outcome"] == "switched"
    assert (model.node(1).master, model.node(1).linked) == (A, True)
    assert model.sentinels[SENTINELS[0]].master == A, "it would send the replica to its loopback again"


@pytest.mark.parametrize("seeds", [range(30), pytest.param(range(30, 500), marks=pytest.mark.nightly)], ids=str)
def test_master_stays_after_random_outages_with_a_second_row_and_a_loopback_sentinel(seeds):
    for seed in seeds:
        model = Model()
        inject_random_faults(model, seed)
        list_twice(model, SECOND)
        model.sentinels[SENTINELS[0]].master = LOOPBACK
        recover_and_verify(model, seed)
        assert model.masters() == masters_a_minute_later(model), seed
