# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run one part of all our tests: `parts.py NAME`. Without a name, list the parts.

Together the parts have every linter, test, scenario and case of the matrix. The workflow nightly.yml runs each on a machine of its own. A part should
take less than half an hour on two cores; split one that has outgrown that.
"""

from __future__ import annotations

import os
import sys
from collections.abc import Iterator, Mapping, Sequence

from tools import check, scenarios
from tools.check import ROOT, Command
from tools.matrix import CASES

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
    "rolling": ("roles/test_rolling*",),
    "own-plays": ("roles/test_*own_play.py", "roles/test_table_of_plays.py"),
    "variables": ("roles/test_variable*", "roles/test_words.py", "roles/test_site.py"),
    "playbooks": ("roles/test_failover*", "roles/test_dr*", "roles/test_fleet.py", "roles/test_window.py"),
    "roles": ("roles/*",),
    "commands": ("ad_hoc/*", "awx/*", "inventory/*", "lookup/*"),
    "pages": ("pages/*", "report/*"),
    "releases": ("releases/*",),
    "lab": ("lab/*", "bench/*"),
}
"""The files of tests/integration in each part. A file belongs to the first part that matches it."""
SCENARIOS = {
    "scenarios-ssh": ("site", "examples"),
    "scenarios-faults": ("failover", "partition", "power_cut", "precheck_refuses"),
    "scenarios-hosts": ("drain", "on_sentinel_host", "replace_host", "rolling_maintenance"),
    "scenarios-set-ups": ("acl", "differing", "hostnames", "nat", "passwords", "tls"),
}
_CHECK = ("python", "tests/tools/check.py")
_SCENARIOS = ("python", "tests/tools/scenarios.py")
_NOX = ("python", "-m", "nox", "--noxfile", "tests/tools/noxfile.py")


def _integration_parts() -> Iterator[tuple[str, Command]]:
    suite = [word for word in check.command_of("integration", [], "exhaustive") if word != "tests/integration"]
    left = sorted(path.relative_to(ROOT) for path in ROOT.glob("tests/integration/**/test_*.py"))
    for name, patterns in INTEGRATION.items():
        files = [path for path in left if any(path.match(f"integration/{pattern}") for pattern in patterns)]
        left = [path for path in left if path not in files]
        yield name, (*suite, *map(str, files))


PARTS: Mapping[str, Command] = {
    "linters": (*_CHECK, "exhaustive", "linters", "contract"),
    "unit": (*_CHECK, "exhaustive", "coverage"),
    "mutants": ("python", "tests/tools/mutants.py"),
    "timed": (*_CHECK, "exhaustive", "timed"),
    **dict(_integration_parts()),
    "scenario-default": (*_SCENARIOS, "test"),
    **{name: (*_SCENARIOS, *scenarios.words_for(set(names))) for name, names in SCENARIOS.items()},
    "servers": (*_CHECK, "servers-timed", "servers"),
    "slow": (*_CHECK, "exhaustive", "slow"),
    "chaos-1": ("python", "-m", "bench.chaos", "--seeds", "1-150"),
    "chaos-2": ("python", "-m", "bench.chaos", "--seeds", "151-300"),
    "killed": ("python", "-m", "bench.chaos", "--kills"),
    "outages-1": ("python", "-m", "bench.outages", "--seeds", "1-50"),
    "outages-2": ("python", "-m", "bench.outages", "--seeds", "51-100"),
    **{f"versions-{case.python}-{case.core}": (*_NOX, "-t", f"{case.python}-{case.core}") for case in CASES},
}


def main(words: Sequence[str]) -> int:
    """Run the part that is named, and return its exit code."""
    if not words:
        print("\n".join(PARTS))
        return 0
    if len(words) > 1 or words[0] not in PARTS:
        print(f"parts: there is no part {' '.join(words)!r}; name one of {', '.join(PARTS)}", file=sys.stderr)
        return 2
    os.chdir(ROOT)
    return os.execvp(PARTS[words[0]][0], PARTS[words[0]])


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
