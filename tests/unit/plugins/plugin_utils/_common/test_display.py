# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Long results are kept for programs, but do not fill the terminal."""

from __future__ import annotations

import pytest
from ansible import constants
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._common.display import FULL_VERBOSITY, kept, quiet, show
from unit.actions import Terminal


def test_a_result_is_whole_for_programs_and_short_on_the_terminal() -> None:
    result = {"changed": True, "timeline": [1, 2, 3]}
    assert quiet(result, FULL_VERBOSITY) == result
    for verbosity in range(FULL_VERBOSITY):
        short = quiet(result, verbosity)
        assert short.pop("_ansible_verbose_override") is True
        assert short == result


@pytest.mark.parametrize(
    ("callback", "is_json"), [("default", False), ("ansible.posix.json", True), ("ansible.posix.jsonl", True)]
)
def test_lines_for_people_are_not_among_what_a_program_reads(
    monkeypatch: pytest.MonkeyPatch, callback: str, is_json: bool
) -> None:
    monkeypatch.setattr(constants, "DEFAULT_STDOUT_CALLBACK", callback)
    terminal = Terminal()
    show(terminal, "writes stop")
    assert (terminal.lines, terminal.errors) == (([], ["writes stop"]) if is_json else (["writes stop"], []))


def test_what_became_of_another_task_is_not_said_of_the_one_that_keeps_it() -> None:
    lost = {"unreachable": True, "failed": True, "skipped": False, "msg": "no route", "changed": False}
    assert kept(lost) == {"msg": "no route", "changed": False, "failed": False}


def test_the_exit_code_of_a_killed_module_does_not_fail_the_task_that_keeps_it() -> None:
    assert kept({"rc": 137}) == {"rc": 137, "failed": False}
