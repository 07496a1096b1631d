# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The linters and suites, each as a list of commands. noxfile.py makes a session of each."""

from __future__ import annotations

import os
import shutil
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

from tools.matrix import ENDS, Case

from lab.checkout import CHECKOUT
from lab.servers.binaries import SERVERS_VARIABLE, conda_forge_specs
from lab.servers.deployment import FOLDER_VARIABLE


@dataclass(frozen=True)
class Program:
    """A command. With a `case`, it runs with the versions of that case of the matrix."""

    line: str
    case: Case | None = None
    variables: Mapping[str, str] = field(default_factory=dict)

    def words(self, arguments: Sequence[str] = ()) -> list[str]:
        return [*self.line.split(), *arguments]


@dataclass(frozen=True)
class Pytest:
    """A run of pytest. With a `case`, it runs with the versions of that case of the matrix."""

    paths: Sequence[str]
    markers: str = "not nightly and not timed"
    processes: int = 2
    options: Sequence[str] = ()
    case: Case | None = None
    variables: Mapping[str, str] = field(default_factory=dict)

    def only(self, markers: str) -> Pytest:
        return replace(self, markers=f"{self.markers} and {markers}")

    def words(self, arguments: Sequence[str] = ()) -> list[str]:
        chosen = [f"--numprocesses={self.processes}", "--durations=20", "-m", self.markers, *self.paths]
        return ["pytest", *chosen, *self.options, *arguments]


Step = Program | Pytest

SCRIPTS = (
    ".ci/run",
    "molecule/failover/files/state.sh",
    "molecule/site/files/service.sh",
    "roles/window/files/redis_ha_pending_edits.sh",
    "roles/rolling/files/redis_ha_restart.sh",
    "tests/lab/hosts/additions.sh",
    "tests/lab/hosts/host.sh",
    "tests/lab/hosts/image.sh",
    "tests/tools/setup.sh",
)
"""All shell scripts of the checkout."""
LINTERS: Mapping[str, Sequence[Step]] = {
    "style": [
        Program("ruff check --output-format concise"),
        Program("ruff format --check --diff --quiet"),
        Program(f"shellcheck --color=never --format=gcc {' '.join(SCRIPTS)}"),
    ],
    "types": [Program("mypy --no-color-output")],
    "sanity": [Program("python tests/tools/sanity.py")],
    "lint": [Program("ansible-lint --offline --profile production --nocolor")],
    "docs": [
        Program("antsibull-docs lint-collection-docs --plugin-docs --validate-collection-refs all ."),
        Program("python tests/tools/docs_site.py"),
    ],
    # Managed hosts may have Python 3.9, so the plugins use nothing newer.
    "floor": [
        Program("vermin --target=3.9- --violations --no-tips plugins"),
        Program(
            "vermin --target=3.6- --violations --no-tips plugins/modules/ask_host.py plugins/module_utils/_host "
            "plugins/module_utils/_model/defaults.py "
            "plugins/module_utils/_model/no_log.py plugins/module_utils/_model/settings_table.py roles/window/files"
        ),
    ],
    "changelog": [Program("antsibull-changelog lint")],
    "licences": [Program("python tests/tools/licences.py")],
    "artifact": [Program("python tests/tools/artifact.py")],
}

NOT_QUICK = (
    "tests/unit/plugins/module_utils/_input/test_reader.py",
    "tests/unit/plugins/module_utils/_membership/test_reset.py",
    "tests/unit/plugins/module_utils/_move/test_bad_states.py",
    "tests/unit/plugins/module_utils/_move/test_crash_under_tls.py",
    "tests/unit/plugins/module_utils/_move/test_distance.py",
    "tests/unit/plugins/module_utils/_move/test_failover.py",
    "tests/unit/plugins/module_utils/_move/test_move_to_target.py",
    "tests/unit/plugins/module_utils/_move/test_order.py",
    "tests/unit/plugins/module_utils/_move/test_restart_fence.py",
    "tests/unit/plugins/module_utils/_move/test_restarted.py",
    "tests/unit/plugins/module_utils/_move/test_resume.py",
    "tests/unit/plugins/module_utils/_recover/test_recover.py",
    "tests/unit/plugins/module_utils/_recover/test_turn.py",
    "tests/unit/plugins/plugin_utils/_guard/test_names.py",
    "tests/unit/plugins/plugin_utils/_report/test_parse.py",
    "tests/unit/specification/test_interleavings.py",
)
"""The unit tests that `make quick` and `make test` leave out. Together they take longer than all others."""
# Sentinel writes its file during a switchover. On a slow disk, that alone can take longer than the module waits.
_IN_MEMORY = {FOLDER_VARIABLE: "/dev/shm"} if os.access("/dev/shm", os.W_OK) else {}
# A container's /dev/shm has 64 MB by default, which is enough only for the timed tests.
_IN_AMPLE_MEMORY = _IN_MEMORY if _IN_MEMORY and shutil.disk_usage("/dev/shm").free > 2**31 else {}

SCENARIOS = "python tests/tools/scenarios.py"
UNIT = Pytest(["tests/unit"])
COVERAGE = replace(UNIT, options=["--cov", "--cov-report="])
CONTRACT = Pytest(["tests/contract"], variables=_IN_AMPLE_MEMORY)
# These tests often wait for servers. tests/integration/conftest.py says which of them share a process.
INTEGRATION = Pytest(["tests/integration"], processes=6, variables=_IN_AMPLE_MEMORY)
# Ansible keeps a core busy, which upsets the tests that depend on the servers' timers. So each kind gets a stage.
MODULES = INTEGRATION.only("not playbook")
PLAYBOOKS = replace(INTEGRATION.only("playbook"), processes=3)
# One at a time: the module promotes a replica itself only if it is not held up for a twentieth of a second.
TIMED = Pytest(["tests/integration"], "not nightly and timed", processes=0, variables=_IN_MEMORY)


def on_further_servers(tests: Pytest) -> Pytest:
    """The module tests that can run on any server, on those that only conda-forge has."""
    return replace(
        tests,
        paths=["tests/integration/modules"],
        options=["-k", " or ".join(conda_forge_specs())],
        variables={**tests.variables, SERVERS_VARIABLE: ",".join(conda_forge_specs())},
    )


def further_cases(tests: Pytest) -> Pytest:
    """The cases that are marked `nightly`."""
    return replace(tests, markers=tests.markers.removeprefix("not "))


STAGES = {"timed": TIMED, "modules": MODULES, "playbooks": PLAYBOOKS}
"""The integration tests, in the order in which they run."""
WITH_SMOKE_TESTS = sorted(
    str(it.relative_to(CHECKOUT))
    for it in CHECKOUT.glob("tests/integration/*/test_*.py")
    if "mark.smoke" in it.read_text()
)
"""Each process of pytest would need half a minute to collect all integration tests."""

SUITES: Mapping[str, Sequence[Step]] = {
    "unit": [UNIT],
    # `.ci/run` runs the files that this one leaves out.
    "unit-quick": [replace(UNIT, options=["-q", *(f"--ignore={path}" for path in NOT_QUICK)])],
    "coverage": [COVERAGE],
    "contract": [CONTRACT],
    "contract-smoke": [CONTRACT.only("not tooling")],
    "contract-ci": [replace(CONTRACT.only("tooling and ci"), processes=0)],
    # The files say what each test has cost.
    **{stage: [replace(tests, options=[f"--junitxml=.cache/times/{stage}.xml"])] for stage, tests in STAGES.items()},
    **{f"{stage}-smoke": [replace(tests.only("smoke"), paths=WITH_SMOKE_TESTS)] for stage, tests in STAGES.items()},
    **{f"{stage}-ci": [tests.only("ci and not smoke")] for stage, tests in STAGES.items()},
    "sanity-ci": [Program(f"python tests/tools/sanity.py --only {ENDS[0].core}")],
    "molecule": [Program(SCENARIOS)],
    "molecule-smoke": [Program(f"{SCENARIOS} test")],
    "slow": [Pytest(["tests/slow"], processes=0)],
}
FURTHER = [*map(further_cases, (UNIT, TIMED, INTEGRATION)), *map(on_further_servers, (TIMED, INTEGRATION))]
"""The share of the matrix that varies servers and seeds, instead of Ansible."""
