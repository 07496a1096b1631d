# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the collection with every ansible-core, Python and redis-py that it supports.

make matrix                   all cases
make matrix ARGS="-t 2.16"    the cases with this version of ansible-core, or of Python
make matrix ARGS="-t ends"    the oldest and the newest case, without the tests marked exhaustive
make matrix ARGS=--list       the names of all cases
"""

from __future__ import annotations

import os
import sys

import nox
from tools.matrix import CASES, ENDS, Case, judge


def tags_of(case: Case) -> list[str]:
    """The words by which `-t` selects a case."""
    return [case.core, case.python, f"{case.python}-{case.core}", *(["ends"] if case in ENDS else [])]


# nox makes no environment: a case needs two, and a Python that has to be downloaded first.
@nox.session(venv_backend="none")
@nox.parametrize("case", [nox.param(case, id=case.label, tags=tags_of(case)) for case in CASES])
def versions(session: nox.Session, case: Case) -> None:
    """Run the unit and contract tests, and a core of the integration tests."""
    # nox does not tell a session which tag has selected it.
    outcome = judge(case, is_short="ends" in sys.argv)
    said = f"{outcome.ended}: {outcome.detail}"
    if outcome.ended == "passed":
        session.log(said)
    elif outcome.ended == "skipped" and os.environ.get("CI") != "true":
        session.skip(said)
    else:
        session.error(said)
