# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What is true of all checks."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.registry import CHECKS
from ansible_collections.redis_ha.sentinel.plugins.module_utils._health.main import examine, is_healthy, may_recover
from ansible_collections.redis_ha.sentinel.plugins.module_utils._info.output import deployment_view
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.finding import Check
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import parse_client_list
from unit.builders import L0, L1, L2, OM, R, S, replica_node, sentinel_view, snapshot
from unit.plugins.module_utils._checks.all_cases import TABLE
from unit.situations import Case, after, before, dead, unreachable, views


def in_the_table() -> dict[str, set[str]]:
    statuses: dict[str, set[str]] = {}
    for case in TABLE:
        if case.details:
            statuses.setdefault(case.name, set()).add(case.status)
    return statuses


def test_healthy_deployment_passes_all_checks() -> None:
    for phase, context in (("before", before()), ("after", after())):
        checks = examine(context, phase)
        assert [check for check in checks if check.status != "ok"] == []
        assert is_healthy(checks)


def test_every_status_of_every_check_is_declared_and_has_a_case() -> None:
    assert {name: {"ok", *spec.statuses} for name, spec in CHECKS.items()} == in_the_table()


def test_every_registered_check_runs_in_pre_check_or_post_check() -> None:
    saved: dict[str, Any] = {"config_saves": {L0: "", L1: "", L2: ""}, "role_saves": {OM: "", R: ""}}
    checks = [*examine(before(**saved), "before"), *examine(after(**saved), "after")]
    assert {check.name for check in checks} == set(CHECKS)


def test_only_critical_findings_make_deployment_unhealthy() -> None:
    assert is_healthy([Check("a", "ok", ""), Check("b", "warning", "")])
    assert not is_healthy([Check("a", "ok", ""), Check("b", "critical", "")])


def test_health_check_waits_only_for_transient_findings() -> None:
    assert may_recover([Check("replica_follows", "critical", "")])
    assert may_recover([Check("replica", "warning", "")])
    assert not may_recover([Check("replica_follows", "ok", ""), Check("modules", "warning", "")])


@pytest.mark.parametrize("phase", ["before", "after"])
def test_checks_report_unhealthy_without_raising_when_only_one_sentinel_answers(phase: str) -> None:
    """One Sentinel answers, and no node. The checks name everything, and raise nothing."""
    seen = [views()[0], dead(views()[1]), dead(views()[2])]
    lost = [unreachable(OM), unreachable(R), unreachable(S)]
    checks = examine((before if phase == "before" else after)(seen, lost), phase)
    assert not is_healthy(checks)
    assert all(check.detail for check in checks)


@pytest.mark.parametrize("phase", ["before", "after"])
def test_checks_report_disagreement_when_each_sentinel_names_different_master(phase: str) -> None:
    known = views()
    split = [replace(view, current=address) for view, address in zip(known, (OM, R, S), strict=True)]
    checks = examine((before if phase == "before" else after)(split), phase)
    assert {check.status for check in checks if check.name == "sentinels_agree"} == {"critical"}


def test_output_has_same_keys_for_reachable_and_unreachable_servers() -> None:
    seen = deployment_view(snapshot([sentinel_view(L0), dead(sentinel_view(L1))], [replica_node(R), unreachable(S)]))
    for kind in ("sentinels", "nodes"):
        answering, silent = seen[kind]
        assert answering.keys() == silent.keys()
        assert silent["error"] == "Connection refused"
        assert silent["error_code"] == "unreachable"


def test_client_list_parser_reads_id_name_user_flags_and_command() -> None:
    line = "id=7 addr=10.0.0.4:51722 laddr=10.0.0.1:6379 fd=9 name=sentinel-5a59f0a2-cmd age=3 idle=0 flags=b db=0 sub=0 cmd=publish user=watcher resp=2"
    (row,) = parse_client_list(line + "\n")
    assert (row.id, row.name, row.user, row.flags, row.command) == (
        7,
        "sentinel-5a59f0a2-cmd",
        "watcher",
        "b",
        "publish",
    )


def test_check_test_cases_have_unique_ids() -> None:
    ids = [(case.name, case.phase, case.id) for case in TABLE]
    assert len(ids) == len(set(ids))
    assert all(isinstance(case, Case) for case in TABLE)
