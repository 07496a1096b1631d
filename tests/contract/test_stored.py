# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The files that earlier releases have really written are read as they were meant. Those of a later release are refused."""

from __future__ import annotations

import json
from collections.abc import Callable
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.baseline import parse_baseline
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model import formats
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.no_log import MASKS
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.move import Move
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles import history_journal
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.history import Author, record, table
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.groups import RefusalError
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.state_file import (
    read_record,
    resume_or_begin,
)

from lab.checkout import CHECKOUT
from lab.releases.records import HOSTS, read_recorded_file, releases_with_file

HISTORY = read_recorded_file("1d81442", "history.jsonl")
STOPPED = read_recorded_file("1d81442", "state-stopped.json")
Reader = Callable[[dict[str, Any]], object]
STORED: dict[str, tuple[Reader, dict[str, Any], int]] = {
    "history": (lambda data: table(json.dumps(data)), json.loads(HISTORY.splitlines()[0]), formats.HISTORY_FORMAT),
    "state file": (lambda data: read_record(json.dumps(data)), json.loads(STOPPED), formats.STATE_FORMAT),
    "baseline": (parse_baseline, json.loads(read_recorded_file("1d81442", "baseline.json")), formats.BASELINE_FORMAT),
}


@pytest.mark.parametrize("release", releases_with_file("history.jsonl"))
def test_history_of_earlier_release_is_readable_and_new_records_keep_all_keys(release: str) -> None:
    history = read_recorded_file(release, "history.jsonl")
    moved = json.loads(history.splitlines()[0])
    header, refused, unchanged, switched = (line.split() for line in table(history))
    assert (refused[2], unchanged[2]) == ("refused", "unchanged")
    where = [moved[key] for key in ("ended_at", "master_name", "outcome", "old_master", "new_master")]
    role = [moved["role"]] if "role" in moved else []
    assert switched == [*where, f"{moved['write_gap_ms']:g}", "ms", "yes", "ann", *role, "-"]
    assert (header[-1], refused[-1]) == ("ERROR", json.loads(history.splitlines()[-1])["error"])
    assert record(Move("mymaster", "refused"), Author("failover"), {}, "now").keys() >= moved.keys()


@pytest.mark.parametrize("release", releases_with_file("pending.json"))
def test_pending_file_of_earlier_release_yields_record_of_interrupted_switchover(release, tmp_path):
    written = json.loads(read_recorded_file(release, "pending.json"))
    (tmp_path / f".moves.jsonl.{written['run']}.pending").write_text(read_recorded_file(release, "pending.json"))
    (found,) = list(history_journal.load(str(tmp_path / "moves.jsonl")).values())
    (move,), left = found.settle([Move("mymaster", "unchanged", old_master="192.0.2.22:6379")], written["servers"])
    noted = written["moves"][0]
    # A run that was killed during its switchover has not noted where the master went.
    assert (move.old_master, move.new_master) == (noted["old_master"], noted.get("new_master") or "192.0.2.22:6379")
    assert (found.author.by, left.moves) == ("ann", ())


@pytest.mark.parametrize("release", releases_with_file("state-stopped.json"))
def test_stopped_maintenance_resumes_from_state_file_of_earlier_release(release: str) -> None:
    stopped = read_recorded_file(release, "state-stopped.json")
    written = json.loads(stopped)
    found = resume_or_begin(read_record(stopped), written["maintenance"], HOSTS, (), "now", give_back=False)
    assert len(found.done) == 1
    assert json.loads(json.dumps(found.as_result())) == {**written, "format": formats.STATE_FORMAT}


@pytest.mark.parametrize("release", releases_with_file("state-done.json"))
def test_completed_state_file_of_earlier_release_starts_new_maintenance(release: str) -> None:
    done = read_record(read_recorded_file(release, "state-done.json"))
    assert (sorted(done.done), done.masters) == (
        list(HOSTS),
        json.loads(read_recorded_file(release, "state-stopped.json"))["masters"],
    )
    found = resume_or_begin(done, "restart", HOSTS, (), "now", give_back=True)
    assert (found.done, found.began_at) == ((), "now")


@pytest.mark.parametrize("release", releases_with_file("baseline.json"))
def test_health_baseline_of_earlier_release_is_readable(release: str) -> None:
    written = json.loads(read_recorded_file(release, "baseline.json"))
    found = parse_baseline(written)
    assert [str(node.address) for node in found.nodes if node.was_master] == [str(found.master)] == [written["master"]]
    assert found.config_epoch == written["sentinels"][0]["config_epoch"] > 0
    assert [(node.run_id, node.replid, node.offset, node.full_resyncs) for node in found.nodes] == [
        (node["run_id"], node["replication"]["replid"], node["replication"]["offset"], node["full_resyncs"])
        for node in written["nodes"]
    ]


@pytest.mark.parametrize("name", STORED)
def test_every_file_format_version_up_to_current_is_readable(name: str) -> None:
    read, data, newest = STORED[name]
    # Ansible may have turned the number into text, or masked it.
    for named in (*range(1, newest + 1), str(newest), MASKS[0]):
        assert read({**data, "format": named}) == read(data)
    (row,) = (
        line
        for line in (CHECKOUT / "docs/internals/stored-formats.md").read_text().splitlines()
        if line.startswith(f"| {name} ")
    )
    assert row.split("|")[3].strip() == str(newest)


@pytest.mark.parametrize("name", STORED)
def test_newer_file_format_version_is_refused_with_upgrade_advice(name: str) -> None:
    read, data, newest = STORED[name]
    for rest in (data, {}):
        with pytest.raises(
            (ValueError, RefusalError), match=f"has format {newest + 1}, .* up to format {newest}. Upgrade"
        ):
            read({**rest, "format": newest + 1})
    with pytest.raises((ValueError, RefusalError), match="format 'new', which no release has written"):
        read({**data, "format": "new"})


@pytest.mark.parametrize(
    "text",
    [
        f"\ufeff{STOPPED}",
        json.dumps(json.loads(STOPPED), indent=2).replace("\n", "\r\n"),
        STOPPED.replace('"127', '" 127'),
    ],
)
def test_state_file_with_bom_crlf_or_extra_spaces_is_readable(text: str) -> None:
    assert read_record(text) == read_record(STOPPED)


@pytest.mark.parametrize(
    ("text", "cause"),
    [
        (STOPPED[:50], "it is not valid JSON .*line 1"),
        (STOPPED.encode("utf-16-le").decode(), "it is not valid JSON"),
        (STOPPED.replace('"done"', '"Done"'), "it has no key done"),
        (json.dumps({**json.loads(STOPPED), "done": HOSTS[0]}), "done is not a list of hosts"),
        (json.dumps({**json.loads(STOPPED), "ended_at": None}), "ended_at is not a time"),
        (json.dumps({**json.loads(STOPPED), "masters": {"mymaster": 6379}}), "masters is not an object with host:port"),
    ],
    ids=range(6),
)
def test_a_damaged_state_file_is_refused_with_the_cause(text: str, cause: str) -> None:
    with pytest.raises(RefusalError, match=cause):
        read_record(text)
