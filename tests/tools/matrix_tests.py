# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The tests that each case of the version matrix runs."""

from __future__ import annotations

from dataclasses import replace

from tools import suites
from tools.matrix import CASES, ENDS, NEWEST, OF_DISTRIBUTIONS, Case
from tools.suites import Program, Pytest, Step

CORE = (
    "tests/integration/modules/test_topology_info.py",
    "tests/integration/modules/test_failover.py",
    # The versions of ansible-core differ in what they make of the result of a killed module.
    "tests/integration/roles/test_failover.py::test_role_retries_killed_module_once_without_second_switchover",
    # They also differ in what they make of the text of the state file.
    "tests/integration/roles/test_rolling.py::test_rolling_maintenance_stops_at_host_whose_servers_stay_down_and_resumes_there",
    "tests/integration/inventory",
    "tests/integration/lookup",
)
"""The integration tests of each case of the matrix. They show that modules and plugins work with real servers."""
PLAYS = (
    "tests/integration/roles/",
    "tests/integration/releases/test_plays_of_releases.py",
    "tests/integration/ad_hoc/",
    "tests/integration/awx/test_jobs.py",
)
"""The tests that run playbooks and commands as users do. The oldest and the newest case run them too."""
ESSENTIALS = (
    "tests/integration/ad_hoc/test_status.py::test_awx_status_job_fails_on_dead_master_and_still_exports_artifacts",
    "tests/integration/roles/test_precheck.py::test_precheck_passes_healthy_deployment_and_exports_expected_master",
    "tests/integration/roles/test_failover.py::test_playbook_switches_master_with_concise_output",
    "tests/integration/roles/test_failover.py::test_failed_precheck_prevents_switchover_and_appears_in_report",
    "tests/integration/releases/test_plays_of_releases.py::test_user_play_ends_as_documented[hooks]",
    "tests/integration/roles/test_postcheck.py::test_marker_key_reaches_every_replica_and_has_ttl",
)
"""What must also work with the older ansible-core of distributions."""
WITHOUT_ANSIBLE = (
    "tests/unit/plugins/module_utils/_move",
    "tests/unit/plugins/module_utils/_recover",
    "tests/unit/specification",
)
"""Long unit tests that never import Ansible. They would run the same code in all cases that share a Python."""


def _unit_tests_of(case: Case) -> Pytest:
    """The unit tests of a case. One case for each Python runs all of them, and that is an end if possible."""
    runs_all = case == next(it for it in (*ENDS, *CASES) if it.python == case.python)
    # The case that runs all tests covers the ignored ones, which do not depend on the version of Ansible.
    return replace(suites.UNIT, options=[] if runs_all else [f"--ignore={it}" for it in WITHOUT_ANSIBLE], case=case)


def _core_of(case: Case) -> list[Pytest]:
    of_tools = ("artifact", "docs_site", "reference_pages", "release")
    # These files import packages that only the environment of the set-up has.
    ignored = [f"--ignore=tests/contract/test_{name}.py" for name in of_tools]
    return [
        _unit_tests_of(case),
        replace(suites.CONTRACT.only("not tooling"), options=ignored, case=case),
        replace(suites.INTEGRATION, paths=CORE, processes=4, case=case),
        replace(suites.TIMED, paths=CORE, case=case),
    ]


def _plays_of(case: Case) -> Pytest:
    # test_floor.py brings its own ansible-core.
    ignored = ["--ignore=tests/integration/roles/test_floor.py"]
    # Some of these tests import the lab beside Ansible, and the lab needs the newest redis-py.
    return replace(suites.INTEGRATION, paths=PLAYS, processes=5, options=ignored, case=replace(case, redis_py=NEWEST))


def short_run_of(case: Case) -> list[Pytest]:
    """The tests of an end of the matrix, but only those plays that CI runs, and no ansible-test."""
    return [*_core_of(case), _plays_of(case).only("(smoke or ci)")]


def _steps_by_case() -> dict[str, list[Step]]:
    essentials = replace(suites.INTEGRATION, paths=ESSENTIALS, processes=2, case=OF_DISTRIBUTIONS)
    steps: dict[str, list[Step]] = {OF_DISTRIBUTIONS.name: [essentials]}
    for case in CASES:
        steps.setdefault(case.name, []).extend(_core_of(case))
    for case in ENDS:
        steps[case.name] += [Program("python tests/tools/units.py", case), _plays_of(case)]
    return steps


STEPS_BY_CASE = _steps_by_case()
