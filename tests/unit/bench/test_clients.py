# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What an error tells an application about its write, and the page that is made from the measurements."""

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Any

import pytest

from bench.clients import kept_of_before
from bench.clients_page import BEGIN, END, filled_in, table
from lab import LabError, clients
from lab.clients.outcomes import outcome

DOCS = Path(__file__).parents[3] / "docs"


@pytest.mark.parametrize(
    ("error", "expected"),
    [
        ("ReplyError: READONLY You can't write against a read only replica.", ("refused", "READONLY")),
        ("ConnectionError: The previous master is now a slave", ("refused", "READONLY")),
        ("ReadOnlyError: You can't write against a read only replica.", ("refused", "READONLY")),
        ("RedisException: NOREPLICAS Not enough good replicas to write.", ("refused", "NOREPLICAS")),
        ("[set] MASTERDOWN Link with MASTER is down", ("refused", "MASTERDOWN")),
        ("ConnectionError: Error 111 connecting to 127.0.0.1:6379. Connection refused.", ("not_sent", None)),
        ("MasterNotFoundError: No master found for 'mymaster'", ("not_sent", None)),
        ("Redis::CannotConnectError: No sentinels available.", ("not_sent", None)),
        ("ConnectionError: Connection closed by server.", ("unknown", None)),
        ("RedisException: read error on connection", ("unknown", None)),
        ("TimeoutError: Timeout reading from socket", ("unknown", None)),
    ],
)
def test_what_an_error_says_of_its_write(error: str, expected: tuple[str, str | None]) -> None:
    assert outcome(error) == expected


def test_every_client_is_found_by_its_name() -> None:
    assert len(clients.LIBRARIES) >= 12
    for name in clients.names():
        library, settings = clients.find(name)
        assert settings is library.settings[name.removeprefix(f"{library.name}{clients.SEPARATOR}")]
    with pytest.raises(LabError, match="no client"):
        clients.find("redis-py: of another world")


def run(
    library: str, setting: str, came_back: bool = True, promotion: str = "program", **recorded: Any
) -> dict[str, Any]:
    recording = {
        **dict.fromkeys(("writes_lost", "refused", "not_sent", "unknown"), 0),
        "longest_gap_of_a_writer_s": 0.02,
        **recorded,
    }
    return {
        "kind": "run",
        "library": library,
        "version": "8.1.0",
        "setting": setting,
        "at": "2026-11-27T02:00:00+00:00",
        "server_version": "redis-7.0.15",
        "machine_load": 1.0,
        "outcome": "switched",
        "promotion": promotion,
        "write_gap_ms": 9.4,
        "all_writers_came_back": came_back,
        "recording": recording,
    }


SESSION = {"kind": "session", "version": "abc1234", "cores": 2, "processor": "Z80"}


def cells(line: str) -> list[str]:
    return [cell.strip() for cell in line.strip("|").split("|")]


def test_runs_of_a_setting_are_a_row() -> None:
    made = [run("redis-py", "default", refused=count) for count in (4, 4, 7)]
    (found,) = [cells(line) for line in table(made) if "default" in line]
    assert found == [
        "redis-py 8.1.0",
        "default",
        "3",
        "0",
        "0",
        "4 (most 7)",
        "0",
        "0",
        "9 ms",
        "20 ms",
        "20 ms",
    ]


def test_a_writer_that_does_not_come_back_is_shown() -> None:
    made = [run("HAProxy", "inter 1s", came_back=False, longest_gap_of_a_writer_s=17.0)]
    assert cells(table(made)[-1])[-1] == "> 17.00 s"


def test_runs_in_which_sentinel_promoted_are_told_apart() -> None:
    made = [run("redis-py", "default"), run("redis-py", "default", promotion="sentinel", longest_gap_of_a_writer_s=1.2)]
    ours, theirs = (cells(line) for line in table(made) if "default" in line)
    assert (ours[1], ours[2], ours[-2]) == ("default", "1", "20 ms")
    assert (theirs[1], theirs[2], theirs[-2]) == ("default; Sentinel promoted", "1", "1.20 s")


def test_every_library_has_advice_and_what_is_advised_is_measured() -> None:
    rows = re.findall(r"^\| (.+?) \| (\*.+\*) \|", (DOCS / "clients.md").read_text(), re.MULTILINE)
    advised = {
        name: set(re.findall(r"\*(.+?)\*", settings))
        for names, settings in rows
        for name in re.sub(r"\[(.+?)\]\(.+?\)", r"\1", names).split(", ")
    }
    assert set(advised) == {library.name for library in clients.LIBRARIES}
    for library in clients.LIBRARIES:
        assert advised[library.name] <= set(library.settings), library.name


def test_only_the_table_of_the_page_is_replaced() -> None:
    page = (DOCS / "benchmarks.md").read_text()
    text = filled_in(page, [SESSION, run("ioredis", "default", refused=3, unknown=1)])
    (before, _mark, rest), (page_before, _mark, page_rest) = text.partition(BEGIN), page.partition(BEGIN)
    assert (before, rest.partition(END)[2]) == (page_before, page_rest.partition(END)[2])
    rows = [cells(line) for line in rest.partition(END)[0].splitlines() if line.startswith("|")]
    assert rows[2:] == [["ioredis 8.1.0", "default", "1", "0", "4", "20 ms"]]


def test_the_page_names_what_failed_and_what_was_skipped() -> None:
    skipped = {"kind": "left out", "library": "redis-rb", "why": "needs ruby-redis"}
    text = filled_in(BEGIN + END, [SESSION, {**run("redis-py", "default"), "outcome": "aborted"}, skipped])
    assert "Failed: redis-py, default: aborted." in text
    assert "Skipped: redis-rb, needs ruby-redis" in text


def test_the_page_names_the_server_and_the_machine_of_every_session_that_has_runs_left() -> None:
    again, in_vain = ({**SESSION, "cores": cores} for cores in (4, 8))
    text = filled_in(BEGIN + END, [SESSION, run("redis-py", "default"), in_vain, again, run("ioredis", "default")])
    assert "Measured on redis-7.0.15, on 2 cores of Z80, 4 cores of Z80.\n" in text


def test_what_was_measured_of_other_libraries_is_kept(tmp_path: Path) -> None:
    measured = tmp_path / "clients.jsonl"
    lines = [
        {"kind": "session", "version": "1"},
        {"kind": "run", "library": "redis-py", "number": 0},
        {"kind": "run", "library": "ioredis", "number": 0},
        {"kind": "left out", "library": "predis", "why": "it cannot be had"},
    ]
    measured.write_text("".join(json.dumps(line) + "\n" for line in lines))
    assert kept_of_before(measured, {"ioredis"}) == [lines[0], lines[1], lines[3]]
    assert kept_of_before(tmp_path / "nothing", {"ioredis"}) == []
