# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a report takes from a result, whatever the result is like: named fields, clean lines, and nothing secret."""

from __future__ import annotations

import copy
import itertools
import json
from collections.abc import Iterator
from functools import partial
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.entry_kinds import EntryKind
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._common.text import MAX_TEXT_LENGTH, clean
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.parse import (
    MAX_ENTRIES,
    NOT_CHECKED,
    read_run,
)
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.render import render
from unit.report_runs import EVERY_KIND, INCOMPLETE, NEW, OLD, SWITCHED, checks
from unit.untraced import untraced

SECRET = "hunter2-in-the-clear"
NONSENSE: tuple[Any, ...] = (None, [], {}, "x", 1e400, True)


@pytest.mark.parametrize(
    ("raw", "shown"),
    [
        ("a\nb\tc\r\n d", "a b c d"),
        ("bell\x07, escape\x1b[31m", "bell , escape [31m"),
        ("evil \u202etxt.exe\u202c, zero\u200bwidth", "evil txt.exe, zerowidth"),
        ("half a \ud800 character", "half a character"),
        ("line\u2028paragraph\u2029", "line paragraph"),
        ("naïve 日本 ü", "naïve 日本 ü"),
        (7, "7"),
        (None, ""),
        ({"a": 1}, ""),
        (["a"], ""),
    ],
)
def test_report_text_is_reduced_to_one_line_of_printable_characters(raw: object, shown: str) -> None:
    assert clean(raw) == shown


def test_long_report_text_is_truncated_with_ellipsis() -> None:
    shown = clean("x" * 10_000)
    assert len(shown) == MAX_TEXT_LENGTH
    assert shown.endswith("…")


def test_switchover_result_is_parsed_into_report_fields() -> None:
    run = read_run(SWITCHED, checks(), checks("quorum"))
    assert (run.outcome, run.moved, run.lossless) == ("switched", True, True)
    assert (run.old_master, run.master_after, run.name) == (OLD, NEW, "orders")
    assert run.write_gap_ms == 12.0
    assert (run.started_at, run.fenced_at) == ("2026-11-27 01:02:03.456 UTC", "2026-11-27 01:02:04.492 UTC")
    assert run.options == (("avoid", "192.0.2.21"), ("strategy", "auto"), ("timeout", "120"))
    assert dict(run.server_versions)[OLD] == "redis 7.0.15"
    assert len(run.timeline) == len(SWITCHED["timeline"])
    assert [check.name for check in run.after.problems] == ["quorum"]


def test_master_name_comes_from_result_unless_given_explicitly() -> None:
    assert read_run(SWITCHED).name == "orders"
    assert read_run(SWITCHED, master_name="payments").name == "payments"
    assert read_run({"outcome": "refused"}).name == ""


def test_result_without_valid_outcome_is_parsed_as_unknown_or_not_run() -> None:
    assert read_run({"failed": True, "msg": "MODULE FAILURE"}).outcome == "unknown"
    assert read_run({"outcome": "marvellous"}).outcome == "unknown"
    assert read_run({"skipped": True, "changed": False}).outcome == "not_run"
    assert read_run({}).outcome == "not_run"


def test_moved_flag_is_true_only_for_results_where_master_changed() -> None:
    assert {kind: read_run(result).moved for kind, result in EVERY_KIND.items()} == {
        "switched": True,
        "plain": True,
        "coordinated": True,
        "joined": True,
        "incomplete": True,
        "unheard": True,
        "aborted": False,
        "rolled_back": False,
        "in_doubt": False,
        "planned": False,
        "refused": False,
        "unchanged": False,
        "repaired": False,
        "module_broke": False,
        "not_run": False,
    }


def test_incomplete_repair_does_not_count_as_switchover() -> None:
    not_put_back = {**INCOMPLETE, "error": "repair_failed", "timeline": []}
    assert not read_run(not_put_back).moved


def test_skipped_health_check_is_distinguished_from_health_check_error() -> None:
    assert read_run({}, None, {}).before == NOT_CHECKED
    assert read_run({}, {"skipped": True}).before == NOT_CHECKED
    assert read_run({}, {"failed": True, "msg": "no Sentinel answers"}).before.why_unchecked == "no Sentinel answers"


def test_long_timeline_is_truncated_in_middle_with_notice() -> None:
    line = {"at_ms": 0.0, "who": "program", "kind": EntryKind.NOT_SETTLED, "detail": "again"}
    timeline = [{**line, "at_ms": float(number)} for number in range(MAX_ENTRIES + 100)]
    run = read_run({**SWITCHED, "outcome": "incomplete", "timeline": timeline})
    assert (len(run.timeline), run.left_out) == (MAX_ENTRIES, 100)
    assert run.timeline[-1].at_ms == MAX_ENTRIES + 99
    pages = render(run)
    assert "100 in the middle left out" in pages.html
    assert "100 in the middle left out" in pages.markdown
    assert len(pages.html.encode()) < 300_000


def leaves(value: Any, path: tuple[Any, ...] = ()) -> Iterator[tuple[Any, ...]]:
    """The path of every value inside, containers included."""
    children = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ()
    for key, child in children:
        yield (*path, key)
        yield from leaves(child, (*path, key))


def replaced(value: Any, path: tuple[Any, ...], new: Any) -> Any:
    """A value with something new at a path. Only the containers on that path are copied."""
    if not path:
        return new
    result = copy.copy(value)
    result[path[0]] = replaced(value[path[0]], path[1:], new)
    return result


@pytest.mark.parametrize("kind", ["switched", "refused"])
def test_report_renders_despite_null_or_wrongly_typed_result_fields(kind: str) -> None:
    # Every seventh entry of the timeline is enough.
    result = {**EVERY_KIND[kind], "timeline": EVERY_KIND[kind]["timeline"][::7]}
    paths = list(leaves(result))
    assert len(paths) > 30

    def report_all_the_same(path: tuple[Any, ...], nonsense: object) -> None:
        pages = render(read_run(replaced(result, path, nonsense), checks(), checks()))
        assert "<h1>" in pages.html, (path, nonsense)
        assert pages.markdown.startswith("# "), (path, nonsense)

    for number, case in enumerate(itertools.product(paths, NONSENSE)):
        attempt = partial(report_all_the_same, *case)
        # Only some of these cases are traced for the coverage: each kind of nonsense, in some places.
        if number % (len(NONSENSE) + 1):
            untraced(attempt)
        else:
            attempt()


def test_secrets_in_extra_result_fields_never_appear_in_report() -> None:
    """Whatever a module, a plugin or a later version adds to a result stays out of the report."""

    def with_secrets(value: Any) -> Any:
        if isinstance(value, dict):
            return {**{key: with_secrets(child) for key, child in value.items()}, "password": SECRET, SECRET: SECRET}
        return [with_secrets(child) for child in value] if isinstance(value, list) else value

    result = with_secrets(SWITCHED)
    result["invocation"]["module_args"].update(redis_password=SECRET, sentinel_password=SECRET, sentinels=[SECRET])
    result["phases_ms"] = SWITCHED["phases_ms"]
    result["server_versions"] = SWITCHED["server_versions"]
    result["request"]["renamed_commands"] = {"CONFIG": SECRET}
    result["exception"] = result["stdout"] = result["module_stderr"] = SECRET
    assert SECRET in json.dumps(result)
    pages = render(read_run(result, with_secrets(checks("quorum")), with_secrets(checks())))
    assert SECRET not in pages.html + pages.markdown + pages.headline


def test_timeline_entries_without_kind_are_dropped() -> None:
    entry = {"at_ms": 1.0, "who": "program", "what": "fence", "detail": "x acknowledges no more writes"}
    assert read_run({**SWITCHED, "timeline": [entry]}).timeline == ()


def test_report_summary_does_not_depend_on_wording_of_timeline_details() -> None:
    """If the module used other sentences, the report would differ only in these sentences."""
    other = [{**it, "detail": "z"} if it["who"] == "program" and it["detail"] else it for it in SWITCHED["timeline"]]
    told, silent = (
        render(read_run({**SWITCHED, "timeline": timeline})).html.split("<details>")[0]
        for timeline in (SWITCHED["timeline"], other)
    )
    assert told == silent
