# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The report says in a sentence what was asked for, and nothing that has its default."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.argspec import FAILOVER
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.parse import read_run
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.request import PHRASES, request_sentence
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._terminal.host_names import NO_NAMES, HostNames

DEFAULTS = {name: option.get("default") for name, option in FAILOVER.items()} | {"master_name": "mymaster"}


def said(names=NO_NAMES, **options):
    return request_sentence(read_run({"outcome": "switched", "request": DEFAULTS | options}), names)


@pytest.mark.parametrize(
    ("options", "rest"),
    [
        ({}, "."),
        ({"timeout": 120, "target": "", "not_after": "", "redis_password": "secret"}, "."),
        ({"target": True, "accept_loss": "no", "avoid": [None, {}]}, "."),
        ({"avoid": ["redis-1"]}, " away from redis-1."),
        ({"target": "d:6379", "avoid": ["a", "b", "c"]}, " to d:6379, away from a, b and c."),
        ({"prefer": ["b"], "not_after": "10m"}, ", preferably to b, with the deadline 10m."),
        ({"strategy": "plain", "accept_loss": True}, ", with the strategy plain, even if writes are lost."),
        ({"rewrite_config": False}, ", without rewriting configuration files."),
        ({"max_lag_bytes": 0, "timeout": 300.0}, ", with a lag of at most 0 bytes, with a timeout of 300 s."),
        ({"expected_master": "a:6379"}, ". The master was expected at a:6379."),
    ],
)
def test_request_summary_mentions_only_non_default_options(options, rest):
    assert said(**options) == f"You asked to move mymaster{rest}"


def test_request_summary_has_phrase_for_every_effective_failover_option():
    assert set(FAILOVER) - set(PHRASES) == {"master_name", "expected_master"}


def test_request_summary_adds_inventory_names_to_addresses():
    names = HostNames({"redis-1": ["192.0.2.21"], "redis-2": ["192.0.2.22"]})
    assert said(names, target="192.0.2.22:6379", avoid=["192.0.2.21"]) == (
        "You asked to move mymaster to 192.0.2.22:6379 (redis-2), away from 192.0.2.21 (redis-1)."
    )


def test_request_summary_is_empty_without_recorded_options():
    assert not request_sentence(read_run({"outcome": "refused", "request": {}}, master_name="mymaster"), NO_NAMES)
