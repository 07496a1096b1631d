# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Long results are kept for programs, but do not fill the terminal."""

from __future__ import annotations

import pytest
from ansible import constants
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._common.display import FULL_VERBOSITY, kept, quiet, show
from unit.actions import Terminal


def test_quiet_result_keeps_all_data_but_is_not_printed_at_low_verbosity() -> None:
    result = {"changed": True, "timeline": [1, 2, 3]}
    assert quiet(result, FULL_VERBOSITY) == result
    for verbosity in range(FULL_VERBOSITY):
        short = quiet(result, verbosity)
        assert short.pop("_ansible_verbose_override") is True
        assert short == result


@pytest.mark.parametrize(
    ("callback", "is_json"), [("default", False), ("ansible.posix.json", True), ("ansible.posix.jsonl", True)]
)
def test_progress_goes_to_stderr_with_json_stdout_callback(
    monkeypatch: pytest.MonkeyPatch, callback: str, is_json: bool
) -> None:
    monkeypatch.setattr(constants, "DEFAULT_STDOUT_CALLBACK", callback)
    terminal = Terminal()
    show(terminal, "writes stop")
    assert (terminal.lines, terminal.errors) == (([], ["writes stop"]) if is_json else (["writes stop"], []))


def test_storing_result_of_another_task_clears_failed_unreachable_and_skipped() -> None:
    lost = {"unreachable": True, "failed": True, "skipped": False, "msg": "no route", "changed": False}
    assert kept(lost) == {"msg": "no route", "changed": False, "failed": False}


def test_storing_result_with_nonzero_exit_code_does_not_fail_task() -> None:
    assert kept({"rc": 137}) == {"rc": 137, "failed": False}
