# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The program that runs all tests in a row keeps the load up, and never hides a round that failed."""

from __future__ import annotations

import pytest

from bench.rounds import main, to_add


@pytest.mark.parametrize(
    ("wanted_load", "load", "added", "expected"),
    [(8, 10.5, 8, 6), (8, 3.0, 0, 5), (8, 14.0, 2, 0), (8, 6.0, 8, 8), (0, 0.0, 0, 0)],
)
def test_busy_processes_make_up_for_what_the_tests_do_not_load(
    wanted_load: int, load: float, added: int, expected: int
) -> None:
    assert to_add(wanted_load, load, added) == expected


@pytest.mark.parametrize(("command", "code", "verdicts"), [("true", 0, ["passed", "passed"]), ("false", 1, ["FAILED"])])
def test_rounds_go_on_until_one_fails(
    command: str, code: int, verdicts: list[str], capsys: pytest.CaptureFixture[str]
) -> None:
    assert main(["--rounds", "2"], [command]) == code
    assert [line.split()[4] for line in capsys.readouterr().out.splitlines()] == verdicts
