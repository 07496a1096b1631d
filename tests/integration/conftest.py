# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Fixtures that the tests on real servers share, and the rules by which these tests are spread over processes."""

from __future__ import annotations

import os
from collections import Counter
from collections.abc import Iterator
from typing import Any

import pytest
from tools import passed

from lab.runners.playbooks import Workspace
from lab.servers.binaries import MAIN_SPECS, known_specs

HERE = "tests/integration/"
FOR_ANY_PROCESS = tuple(
    HERE + beginning
    for beginning in (
        "ad_hoc/test_progress.py",
        "awx/test_setup.py",
        "bench/",
        "hosts/test_addresses.py",
        "hosts/test_connections.py",
        "hosts/test_containers.py",
        "hosts/test_harmful_restart.py",
        "hosts/test_maintenance.py",
        "hosts/test_packages.py",
        "hosts/test_unsaved.py",
        "hosts/test_why.py",
        "hosts/test_without_restart.py",
        "transcripts/test_halfway.py",
        "lab/test_demo.py::test_demo_interrupted_during_ansible_run_leaves_no_files_or_processes",
        "lab/test_deployment.py",
        "modules/test_causes.py",
        "modules/test_hopeless_waits.py",
        "modules/test_failover.py",
        "modules/test_recover.py",
        "modules/test_recover_healing.py",
        "modules/test_outage_rule.py",
        "modules/test_master_behind_firewall.py",
        "modules/test_recover_outages.py",
        "modules/test_recover_restarts.py",
        "modules/test_recover_turn.py",
        "modules/test_recover_info_cache.py",
        "modules/test_recover_slow_start.py",
        "modules/test_failover_chains.py",
        "modules/test_failover_interrupted.py",
        "modules/test_failover_hello.py",
        "modules/test_failover_states.py",
        "modules/test_health_check.py::test_healthy_deployment_passes_checks_before_and_after_switchover",
        "modules/test_health_check.py::test_ipv6_and_multi_master_deployments_pass_checks_around_switchover",
        "modules/test_health_check.py::test_deployment_with_sub_replicas_passes_checks_around_switchover",
        "modules/test_health_check.py::test_small_large_and_hostname_based_deployments_pass_checks",
        "modules/test_health_check.py::test_healthy_tls_deployment_passes_checks",
        "modules/test_healthy_setups.py",
        "modules/test_late_replicas.py",
        "modules/test_promoted_node.py",
        "modules/test_sick_states.py",
        "modules/test_status_after_restarts.py",
        "modules/test_watcher_does_no_harm.py",
        "pages/test_emergency.py",
        "report/test_report_role.py",
        "roles/test_postcheck.py::test_postcheck_waits_for_500_mb_full_resync_and_shows_progress",
        "roles/test_rolling_keeps.py",
    )
)
"""Tests that share no expensive fixture: each of them goes to the next free process. All other tests of a file run in one process."""
PARTS = tuple(
    HERE + beginning
    for beginning in (
        "hosts/test_examples.py::TestPlain",
        "hosts/test_examples.py::TestSecure",
        "pages/test_commands.py::test_documented_shell_commands_succeed_on_real_deployment[README.md",
        "pages/test_commands.py::test_documented_shell_commands_succeed_on_real_deployment[docs/",
        "roles/test_failover.py::TestConfirmation",
        "roles/test_failover.py::test_unknown_prefixed_inventory_variable_is_refused_unless_allowlisted",
        "roles/test_failover.py::test_result_stays_correct_when_ansible_masks_hostname_equal_to_password",
    )
)
"""Groups of tests that run in one process each, apart from the rest of their file. As one piece, such a file would end long after all others."""
WITHOUT_PLAYBOOKS = tuple(HERE + beginning for beginning in ("bench/", "lab/", "modules/", "pages/test_emergency.py"))
"""Tests that call modules or servers directly, unless they take the fixture `workspace`. All others count as playbook tests."""
ALWAYS_IN_CI = tuple(HERE + beginning for beginning in ("hosts/", "roles/test_rolling", "transcripts/"))
"""Tests that break most often. They need no marker, so that a new one cannot be forgotten."""
_SLOW_ON_HOSTS = tuple(
    f"{HERE}hosts/test_{name}.py"
    for name in (
        "addresses",
        "connections",
        "container_owners",
        "containers",
        "drill",
        "examples",
        "harmful_restart",
        "left_behind",
        "limit",
        "logins",
        "major_upgrade",
        "next_host",
        "note_of_a_release",
        "packages",
        "second_master",
        "second_run",
        "sentinel_conf",
        "site_yml",
        "templates",
        "two_runs",
        "units",
        "unsaved",
        "why",
        "without_restart",
    )
)
TOO_SLOW_FOR_CI = (*_SLOW_ON_HOSTS, f"{HERE}transcripts/test_endings.py")
"""The exceptions: of these files, CI runs only the marked tests. The rest takes over half an hour on two cores."""


@pytest.fixture(scope="module")
def workspace() -> Iterator[Workspace]:
    with Workspace() as made:
        yield made


def unit_of(node_id: str) -> str:
    """The name of the unit that one process runs in one go: a test, a part of a file, or a file."""
    if node_id.startswith(FOR_ANY_PROCESS):
        return node_id
    return next((part for part in PARTS if node_id.startswith(part)), node_id.partition("::")[0])


def pytest_configure(config: pytest.Config) -> None:
    if folder := os.environ.get(passed.VARIABLE):
        config.pluginmanager.register(passed.Remember(passed.Record(folder), unit_of))


@pytest.hookimpl(tryfirst=True, optionalhook=True)
def pytest_xdist_make_scheduler(config: pytest.Config, log: Any) -> Any:
    """Give the tests to the processes unit by unit. Nearly every test mostly waits, so others run beside it."""
    from xdist.scheduler import LoadScopeScheduling

    class ByUnit(LoadScopeScheduling):
        def _split_scope(self, nodeid: str) -> str:
            return unit_of(nodeid)

    # Keep the order that `pytest_collection_modifyitems` has made.
    config.option.loadscopereorder = False
    return ByUnit(config, log)


def limit_s(test: pytest.Item) -> float:
    """The time limit that a test sets for itself, in seconds, or 0 if it has the limit of all tests."""
    marker = test.get_closest_marker("timeout")
    return float(marker.args[0]) if marker else 0.0


def mark_further_versions(items: list[pytest.Item]) -> None:
    """Leave a test on another server than those of `MAIN_SPECS` to the matrix, unless it has no case on these."""
    further = set(known_specs()) - set(MAIN_SPECS)

    def is_further(item: pytest.Item) -> bool:
        values = item.callspec.params.values() if hasattr(item, "callspec") else ()
        return any(isinstance(value, str) and value in further for value in values)

    on_main = {item.nodeid.partition("[")[0] for item in items if not is_further(item)}
    for item in items:
        if is_further(item) and item.nodeid.partition("[")[0] in on_main:
            item.add_marker(pytest.mark.nightly)


def mark_playbooks(items: list[pytest.Item]) -> None:
    """Mark the tests that run Ansible itself, so that they get a stage of their own."""
    for item in items:
        has_workspace = "workspace" in getattr(item, "fixturenames", ())
        if item.nodeid.startswith(HERE) and (has_workspace or not item.nodeid.startswith(WITHOUT_PLAYBOOKS)):
            item.add_marker(pytest.mark.playbook)


def mark_for_ci(items: list[pytest.Item]) -> None:
    for item in items:
        if item.nodeid.startswith(ALWAYS_IN_CI) and not item.nodeid.startswith(TOO_SLOW_FOR_CI):
            item.add_marker(pytest.mark.ci)


# The markers must be there before pytest selects by them.
@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Sort the tests: first the single tests of modules, then the units with the longest time limits, then those with the most tests.

    Those single tests mostly wait for Sentinel's timers, so they run before the playbooks keep the processor busy.
    """
    mark_further_versions(items)
    mark_playbooks(items)
    mark_for_ci(items)
    sizes = Counter(unit_of(item.nodeid) for item in items)
    limits_s: dict[str, float] = {}
    for item in items:
        unit = unit_of(item.nodeid)
        limits_s[unit] = max(limits_s.get(unit, 0.0), limit_s(item))

    def rank(item: pytest.Item) -> tuple[bool, float, int]:
        unit = unit_of(item.nodeid)
        mostly_waits = unit == item.nodeid and unit.startswith(f"{HERE}modules/")
        return (not mostly_waits, -limits_s[unit], -sizes[unit])

    items.sort(key=rank)
