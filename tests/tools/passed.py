# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Remembers what `make test-all` has passed since the product's code last changed, so that a second call runs the rest.

It is a plugin of pytest for the integration tests, and scenarios.py uses it for each scenario of Molecule. The noxfile uses
it for the other sessions, each as a whole.
"""

from __future__ import annotations

import functools
import hashlib
import json
import subprocess
from pathlib import Path

import pytest

from lab.checkout import CHECKOUT

VARIABLE = "REDIS_HA_REMEMBER"
"""Names the folder of the record. Without it, nothing is remembered."""
PRODUCT = ("plugins", "roles", "playbooks", "meta", "awx", "examples")
SCENARIO = "molecule/"
"""The record knows a scenario by its folder, which begins with this."""
RANK = ("passed", "skipped", "failed")
"""Of the outcomes of a test's set-up, call and tear-down, the last in this list counts."""


@functools.cache
def digest(*paths: str) -> str:
    """Return a hash of the checkout's files at these paths, also of those that are not committed."""
    # Without what .gitignore lists, such as bytecode.
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", "--", *paths]
    names = sorted(filter(None, subprocess.check_output(command, cwd=CHECKOUT, text=True).split("\0")))
    files = (name.encode() + (CHECKOUT / name).read_bytes() for name in names if (CHECKOUT / name).is_file())
    return hashlib.sha256(b"\0".join(files)).hexdigest()[:16]


def version_of(name: str) -> str:
    """Return what a test or a session depends on, besides the product's code."""
    if "::" in name:
        return digest(name.partition("::")[0], *(("docs", "README.md") if "/pages/" in name else ()))
    if name.startswith(SCENARIO):
        return digest(name, f"{SCENARIO}shared", ".config/molecule")
    return digest("molecule") if name == "molecule" else digest(".")


class Record:
    """One line for each outcome. A stopped run has written all that it has seen."""

    def __init__(self, folder: str) -> None:
        self.path = Path(folder, f"{digest(*PRODUCT)}.jsonl")

    def note(self, outcome: str, *names: str) -> None:
        self.path.parent.mkdir(parents=True, exist_ok=True)
        with self.path.open("a") as file:
            file.write("".join(json.dumps([name, version_of(name), outcome]) + "\n" for name in names))

    def outcomes(self) -> dict[str, list[str]]:
        """Return the outcomes of each test and session as it is now, the latest last."""
        found: dict[str, list[str]] = {}
        for name, version, outcome in map(json.loads, self.path.read_text().splitlines() if self.path.exists() else ()):
            if version == version_of(name):
                found.setdefault(name, []).append(outcome)
        return found

    def passed(self) -> set[str]:
        return {name for name, them in self.outcomes().items() if them[-1] == "passed"}

    def summary(self) -> str:
        outcomes = self.outcomes()
        parts = {
            "Failed before it passed": [
                it for it, them in outcomes.items() if them[-1] == "passed" and "failed" in them
            ],
            "Skipped": [it for it, them in outcomes.items() if them[-1] == "skipped"],
            "Left": [it for it, them in outcomes.items() if them[-1] in ("due", "failed")],
        }
        lines = (f"{title}: {len(names)}" + "".join(f"\n  {it}" for it in names[:20]) for title, names in parts.items())
        return "\n".join([f"Passed on this code: {len(self.passed())}; {self.path} lists all.", *lines])


class Remember:
    """Deselects each file whose tests have all passed. The tests of a file may share a deployment, so all of them run."""

    def __init__(self, record: Record, unit_of) -> None:
        self.record, self.unit_of, self.seen, self.worker = record, unit_of, {}, ""

    def pytest_sessionstart(self, session):
        self.worker = getattr(session.config, "workerinput", {}).get("workerid", "")

    @pytest.hookimpl(trylast=True)
    def pytest_collection_modifyitems(self, config, items):
        passed = self.record.passed()
        due = {self.unit_of(it.nodeid) for it in items if it.nodeid not in passed}
        config.hook.pytest_deselected(items=[it for it in items if self.unit_of(it.nodeid) not in due])
        items[:] = [it for it in items if self.unit_of(it.nodeid) in due]
        if self.worker in ("", "gw0"):
            self.record.note("due", *(it.nodeid for it in items if it.nodeid not in passed))

    @pytest.hookimpl(optionalhook=True)
    def pytest_xdist_node_collection_finished(self, ids):
        """Hash each file as it was loaded. An edit during the run must not count as passed."""
        for name in ids:
            version_of(name)

    def pytest_runtest_logreport(self, report):
        outcome = self.seen[report.nodeid] = max(report.outcome, self.seen.get(report.nodeid, "passed"), key=RANK.index)
        if not self.worker and (report.when == "teardown" or report.failed):
            self.record.note(outcome, report.nodeid)

    def pytest_sessionfinish(self, session, exitstatus):
        if exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED and self.record.passed():
            session.exitstatus = pytest.ExitCode.OK
