# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The sessions behind the targets of make: one for each linter and suite of suites.py, and those of the matrix.

nox runs them one after the other, also after a failure, and ends with a list of the results. If this machine lacks
something and cannot get it, the last lines say what was skipped, and what would bring it. With CI=true, it is a failure.
"""

from __future__ import annotations

import atexit
import os
import tempfile
from collections.abc import Sequence

import nox
from nox.command import CommandFailed
from tools import passed
from tools.matrix import ENDS, ROOT, environments_of, variables
from tools.matrix_tests import STEPS_BY_CASE, short_run_of
from tools.suites import FURTHER, LINTERS, SCENARIOS, STAGES, SUITES, Program, Step

from lab.containers.engine import missing_docker_requirement
from lab.errors import SKIPPED_FILE, NotAvailableError, may_skip

# What runs if the command line selects nothing, as with a plain `make matrix`.
nox.options.tags = ["matrix"]


def run_step(session: nox.Session, step: Step, skipped_file: str) -> bool:
    """Run one command, and return whether it has passed.

    Raises:
        NotAvailableError: This machine lacks what the whole command needs.
    """
    program, *words = step.words(session.posargs)
    environment = {SKIPPED_FILE: skipped_file, **step.variables}
    # Other sessions start pytest on the integration tests too, only to see what it collects.
    remembers = session.name in (*STAGES, "molecule")
    environment[passed.VARIABLE] = os.environ.get(passed.VARIABLE, "") if remembers else ""
    if isinstance(step, Program) and step.line.startswith(SCENARIOS) and (missing := missing_docker_requirement()):
        raise NotAvailableError(f"{missing}; then run `make molecule`")
    if step.case:
        tests, modules = environments_of(step.case)
        program = str(tests / "bin" / program)
        environment.update(variables(tests, modules))
    try:
        # After Ctrl-C, the tests need time to stop their servers and containers.
        session.run(program, *words, env=environment, interrupt_timeout=None)
    except CommandFailed:
        return False
    return True


def run_steps(session: nox.Session, steps: Sequence[Step]) -> None:
    """Run all steps. The session is a success only if they have passed and skipped nothing."""
    results, skipped = [], []
    with session.chdir(ROOT), tempfile.NamedTemporaryFile("r", prefix="skipped-") as noted:
        for step in steps:
            try:
                results.append(run_step(session, step, noted.name))
            except NotAvailableError as missing:
                session.warn(str(missing))
                results.append(may_skip(missing))
                skipped.append(f"because {missing}")
        skipped += [f"in part: {line}" for line in noted.read().splitlines()]
    if not all(results):
        raise CommandFailed
    if skipped:
        # The list of results has no reasons, so they follow it.
        atexit.register(session.warn, f"{session.name} was skipped {'; '.join(dict.fromkeys(skipped))}")
        session.skip()


def end_with_summary(record: passed.Record) -> None:
    """Let the last lines say what is left. The stages are due until they have looked for tests that have not passed."""
    atexit.register(lambda: print(record.summary()))
    record.note("due", *STAGES)


def run_unless_passed(session: nox.Session, steps: Sequence[Step], record: passed.Record) -> None:
    """Run a session of `make test-all`. A stage of the integration tests remembers each test itself."""
    if session.name == "contract":
        # It is the first session of the last call of nox.
        end_with_summary(record)
    if session.name in record.passed():
        session.log("It has passed on this code before.")
        return
    record.note("due", session.name)
    try:
        run_steps(session, steps)
    except CommandFailed:
        record.note("failed", session.name)
        if session.name not in ("contract", *STAGES):
            # make will not come to that last call.
            end_with_summary(record)
        raise
    except nox.sessions._SessionSkip:
        record.note("skipped", session.name)
        raise
    record.note("passed", session.name)


def add_session(name: str, steps: Sequence[Step], *tags: str) -> None:
    # nox makes no environment: a case of the matrix needs two, and a Python that has to be downloaded first.
    register = nox.session(name=name, tags=tags, venv_backend="none")
    if folder := os.environ.get(passed.VARIABLE):
        register(lambda session: run_unless_passed(session, steps, passed.Record(folder)))
    else:
        register(lambda session: run_steps(session, steps))


for name, steps in {**LINTERS, **SUITES}.items():
    add_session(name, steps)
for name, steps in STEPS_BY_CASE.items():
    add_session(f"versions-{name}", steps, "matrix", name, *name.split("-"))
add_session("servers", FURTHER, "matrix", "servers")
for end in ENDS:
    add_session(f"end-{end.name}", short_run_of(end), "ends")
