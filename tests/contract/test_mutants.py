# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""`make mutants` names exactly the operands that no test needs."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest
from tools import mutants

from lab.checkout import CHECKOUT

pytestmark = pytest.mark.tooling

RULE = """\
import functools

@functools.cache
def may_promote(is_up, is_synced, is_forced):
    return is_up and (is_synced or is_forced)
"""
TEST = """\
import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._rules.rule import may_promote

@pytest.mark.parametrize(("facts", "expected"), {rows})
def test_rule(facts, expected):
    assert may_promote(*facts) == expected
"""
ORDINARY = [((True, True, False), True), ((True, False, False), False)]
EACH_DECIDES = [*ORDINARY, ((False, True, False), False), ((True, False, True), True)]


@pytest.mark.parametrize(
    ("rows", "code", "survivors", "said"),
    [
        pytest.param(ORDINARY, 1, ["is_up", "is_forced"], "2 of 4 mutants caught", id="two rows are missing"),
        pytest.param(EACH_DECIDES, 0, [], "4 of 4 mutants caught", id="each operand decides a row"),
        pytest.param([((True, True, True), False)], 2, [], "fail without a mutant", id="a test fails anyway"),
    ],
)
def test_mutation_tool_lists_surviving_mutants(
    rows: list[object], code: int, survivors: list[str], said: str, tmp_path: Path
) -> None:
    collection, file = tmp_path / "ansible_collections/redis_ha/sentinel", "plugins/module_utils/_rules/rule.py"
    for path, text in ((file, RULE), ("tests/unit/plugins/module_utils/_rules/test_rule.py", TEST.format(rows=rows))):
        (collection / path).parent.mkdir(parents=True)
        (collection / path).write_text(text)
    environment = {**os.environ, "PYTHONPATH": str(tmp_path), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    command = [sys.executable, mutants.__file__, file]
    ran = subprocess.run(command, cwd=collection, env=environment, capture_output=True, text=True, check=False)
    named = [line.rpartition(": ")[2] for line in ran.stdout.splitlines() if line.startswith(f"{file}:5: survived")]
    assert (ran.returncode, named, said in ran.stdout) == (code, survivors, True), ran.stdout + ran.stderr


def test_files_listed_for_mutation_testing_exist() -> None:
    assert [file for file in mutants.FILES if not (CHECKOUT / file).is_file()] == []
