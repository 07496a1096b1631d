# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The earlier snapshot that some checks compare with."""

from __future__ import annotations

import json
from dataclasses import replace
from typing import Any

import pytest
from ansible.module_utils.common.parameters import remove_values
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.baseline import parse_baseline, unmasked
from ansible_collections.redis_ha.sentinel.plugins.module_utils._health.main import examine
from ansible_collections.redis_ha.sentinel.plugins.module_utils._info.output import deployment_view
from unit.builders import L0, L1, OM, R, S, master_node, replica_node, sentinel_view, snapshot
from unit.situations import after, dead, nodes, unreachable


def masked(data: Any, password: str) -> Any:
    """The data as Ansible hands them on, with the password masked."""
    return remove_values(data, [password])


def test_baseline_survives_json_round_trip() -> None:
    seen = snapshot([sentinel_view(L0, tilt_total=4), dead(sentinel_view(L1))], nodes(unreachable(S)))
    baseline = parse_baseline(json.loads(json.dumps(deployment_view(seen))))
    assert (baseline.master, baseline.config_epoch, dict(baseline.tilt_totals)) == (OM, 1, {L0: 4})
    assert [(node.address, node.reachable, node.priority) for node in baseline.nodes] == [
        (OM, True, 100),
        (R, True, 100),
        (S, False, None),
    ]


def test_addresses_masked_by_ansible_are_recovered_by_run_id() -> None:
    seen = snapshot(nodes=nodes(replica_node(R, run_id="cafe" * 10)))
    told = masked(deployment_view(seen), "10.0.0.")
    assert str(OM) not in json.dumps(told)
    baseline = unmasked(parse_baseline(told), seen)
    assert (baseline.master, baseline.unread) == (OM, ())
    assert {node.address for node in baseline.nodes} == {OM, R, S}
    restarted = snapshot(nodes=[master_node(run_id="new"), replica_node(R, run_id="new, too"), replica_node(S)])
    lost = unmasked(parse_baseline(told), restarted)
    assert (lost.master, [node.address for node in lost.nodes]) == (None, [S])
    assert lost.unread == ("a node with port 6379", "a node with port 6379", "the baseline's master")


@pytest.mark.parametrize("password", ["1", "6379", "a" * 40, "100"])
def test_masked_number_or_replid_in_baseline_causes_no_critical_finding(password: str) -> None:
    told = masked(deployment_view(snapshot()), password)
    baseline = unmasked(parse_baseline(told), snapshot())
    context = after(baseline=baseline)
    assert [check.name for check in examine(context, "after") if check.status == "critical"] == []


@pytest.mark.parametrize(
    "data",
    [
        {"anything": "else"},
        {"master": None, "nodes": [], "sentinels": [{}]},
        {"master": None, "nodes": "text", "sentinels": []},
        {"master": "no address at all", "nodes": [], "sentinels": []},
        {"master": None, "nodes": [None], "sentinels": []},
    ],
)
def test_malformed_baseline_is_rejected(data: dict[str, Any]) -> None:
    with pytest.raises(ValueError, match=r"health_check|host:port"):
        parse_baseline(data)


def test_baseline_master_is_still_found_when_its_address_is_aliased() -> None:
    """The baseline may spell addresses as Sentinel did at that time."""
    context = after()
    named = replace(context.snapshot, identities={OM: S})
    assert replace(context, snapshot=named).old_master in (OM, S)
