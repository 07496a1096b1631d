# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""All our tests, divided into parts. Run as a program, it lists their names.

Together the parts have every linter, test, scenario and case of the matrix. The workflow nightly.yml runs each on a
machine of its own. A part should take less than half an hour on two cores; split one that has outgrown that.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from tools import scenarios, suites
from tools.matrix import CASES, ENDS, NEWEST, OF_DISTRIBUTIONS, ROOT, Case
from tools.suites import LINTERS, SUITES, Program, Pytest, Step

INTEGRATION = {
    "switchover": (
        "modules/test_failover*",
        "modules/test_*promot*",
        "modules/test_*clients.py",
        "modules/test_drain*",
    ),
    "recover-outages": ("modules/test_recover_outages.py", "modules/test_recover_restarts.py"),
    "recover": ("modules/test_recover*",),
    "checks": ("modules/test_health*", "modules/test_as_*", "modules/test_s*", "modules/test_takeover.py"),
    "modules": ("modules/*",),
    "rolling-edits": ("roles/test_rolling_keeps.py",),
    "rolling": ("roles/test_rolling*",),
    "own-plays": ("roles/test_*own_play.py", "roles/test_table_of_plays.py"),
    "variables": ("roles/test_variable*", "roles/test_words.py", "roles/test_site.py"),
    "playbooks": ("roles/test_failover*", "roles/test_dr*", "roles/test_fleet.py", "roles/test_window.py"),
    "roles": ("roles/*",),
    "awx-setup": ("awx/test_setup.py",),
    "commands": ("ad_hoc/*", "awx/*", "inventory/*", "lookup/*", "transcripts/*"),
    "pages": ("pages/*", "report/*"),
    "releases": ("releases/*",),
    "lab": ("lab/*", "bench/*"),
}
"""The files of tests/integration in each part. A file belongs to the first part that matches it."""
SCENARIOS = {
    "scenario-site": ("site",),
    "scenario-examples": ("examples",),
    "scenarios-faults": ("failover", "partition", "power_cut", "precheck_refuses"),
    "scenarios-hosts": ("drain", "on_sentinel_host", "replace_host", "rolling_maintenance"),
    "scenarios-set-ups": ("acl", "differing", "hostnames", "nat", "passwords", "tls"),
}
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
    "tests/integration/roles/test_own_play.py::test_hooks_run_once_and_share_registered_variables_with_all_hosts",
    "tests/integration/roles/test_postcheck.py::test_marker_key_reaches_every_replica_and_has_ttl",
)
"""What must also work with the older ansible-core of distributions."""
WITHOUT_ANSIBLE = (
    "tests/unit/plugins/module_utils/_move",
    "tests/unit/plugins/module_utils/_recover",
    "tests/unit/specification",
)
"""Long unit tests that never import Ansible. They would run the same code in all cases that share a Python."""


def _files_of_parts() -> Iterator[tuple[str, list[str]]]:
    left = sorted(path.relative_to(ROOT) for path in ROOT.glob("tests/integration/**/test_*.py"))
    for name, patterns in INTEGRATION.items():
        files = [path for path in left if any(path.match(f"integration/{pattern}") for pattern in patterns)]
        left = [path for path in left if path not in files]
        yield name, [str(path) for path in files]


FILES = dict(_files_of_parts())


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


def _plays_of(case: Case, files: Sequence[str]) -> Pytest:
    # test_floor.py brings its own ansible-core.
    paths = [file for file in files if file.startswith(PLAYS) and not file.endswith("/test_floor.py")]
    # Some of these tests import the lab beside Ansible, and the lab needs the newest redis-py.
    return replace(suites.INTEGRATION, paths=paths, processes=5, case=replace(case, redis_py=NEWEST))


def short_run_of(case: Case) -> list[Pytest]:
    """The tests of an end of the matrix in one run, without those marked `exhaustive` and without ansible-test."""
    plays = _plays_of(case, [file for files in FILES.values() for file in files])
    return [tests.only(suites.MAIN) for tests in (*_core_of(case), plays)]


def _matrix() -> dict[str, list[Step]]:
    essentials = replace(suites.INTEGRATION, paths=ESSENTIALS, processes=2, case=OF_DISTRIBUTIONS)
    parts: dict[str, list[Step]] = {f"versions-{OF_DISTRIBUTIONS.name}": [essentials]}
    for case in CASES:
        parts.setdefault(f"versions-{case.name}", []).extend(_core_of(case))
    for case in ENDS:
        parts[f"versions-{case.name}"].append(Program("python tests/tools/units.py", case))
        for name, files in FILES.items():
            if (plays := _plays_of(case, files)).paths:
                parts[f"versions-{case.name}-{name}"] = [plays]
    return parts


PARTS: Mapping[str, Sequence[Step]] = {
    "linters": [*(step for steps in LINTERS.values() for step in steps), suites.CONTRACT],
    "unit": [suites.COVERAGE],
    "mutants": [Program("python tests/tools/mutants.py")],
    "timed": [suites.TIMED],
    **{name: [replace(suites.INTEGRATION, paths=files)] for name, files in FILES.items()},
    "scenario-default": SUITES["molecule-smoke"],
    **{
        name: [Program(" ".join([suites.SCENARIOS, *scenarios.words_for(set(names))]))]
        for name, names in SCENARIOS.items()
    },
    "servers": SUITES["servers"],
    "slow": SUITES["slow"],
    "chaos-1": [Program("python -m bench.chaos --seeds 1-150")],
    "chaos-2": [Program("python -m bench.chaos --seeds 151-300")],
    "killed": [Program("python -m bench.chaos --kills")],
    "outages-1": [Program("python -m bench.outages --seeds 1-50")],
    "outages-2": [Program("python -m bench.outages --seeds 51-100")],
    "outages-3": [Program("python -m bench.outages --seeds 101-150")],
    **_matrix(),
}

if __name__ == "__main__":
    print("\n".join(PARTS))
