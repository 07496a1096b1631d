# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A release's plays and examples are stored as patches, and are read back as they were recorded."""

from __future__ import annotations

import json
import shutil
from itertools import permutations
from pathlib import Path
from typing import Any

import pytest
from tools.record import store_outcome

from lab.releases import records
from lab.releases.differences import recorded_outcomes
from lab.releases.patches import apply_patch, make_patch
from lab.releases.records import RELEASES, read_patched_file, read_recorded_file, store_patched_file

pytestmark = [pytest.mark.tooling, pytest.mark.ci]

PATCHES = {
    "nothing differs": ({"a": {"b": [1]}}, {"a": {"b": [1]}}, {}),
    "a changed key": ({"a": {"b": 0, "c": 1}}, {"a": {"b": 2, "c": 1}}, {"a": {"b": 2}}),
    "a removed key": ({"a": {"b": 0, "c": 1}}, {"a": {"c": 1}}, {"a": {"b": None}}),
    "a new, empty object": ({}, {"a": {}}, {"a": {}}),
    "a number that becomes a boolean": ({"a": 0}, {"a": False}, {"a": False}),
    "a list that becomes an object": ({"a": ["b"]}, {"a": {"b": 1}}, {"a": {"b": 1}}),
    "a list with other elements": ({"a": ["b", "c", {"d": 1}]}, {"a": [{"d": 1}, "e", "b"]}, {"a": [2, "e", 0]}),
    "null and numbers in an element": ({"a": []}, {"a": [{"b": None, "c": [1]}]}, {"a": [{"b": None, "c": [1]}]}),
}


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A copy of tests/releases, which takes its place."""
    copy = shutil.copytree(records.FOLDER, tmp_path / "releases")
    monkeypatch.setattr(records, "FOLDER", copy)
    return copy


@pytest.mark.parametrize(("earlier", "later", "patch"), PATCHES.values(), ids=PATCHES)
def test_patch_has_only_what_differs_and_restores_later_data(earlier: Any, later: Any, patch: Any) -> None:
    assert json.dumps(make_patch(earlier, later)) == json.dumps(patch)
    assert json.dumps(apply_patch(earlier, patch)) == json.dumps(later)


@pytest.mark.parametrize("later", [{"a": None}, {"a": [0]}, {"a": [7]}], ids=str)
def test_data_that_would_be_read_back_differently_is_refused(later: dict[str, Any]) -> None:
    with pytest.raises(ValueError, match="a patch cannot keep"):
        make_patch({"a": ["b"]}, later)


@pytest.mark.parametrize("name", ["plays.json", "examples.json"])
def test_stored_patches_repeat_nothing_of_the_release_before(name: str) -> None:
    earlier: dict[str, Any] = {}
    for release, data in read_patched_file(name).items():
        assert json.loads(read_recorded_file(release, name)) == make_patch(earlier, data), release
        earlier = data


@pytest.mark.parametrize("release", ["1.0.0", "1.3.0", RELEASES[-1]])
def test_recording_one_play_changes_no_other_play_or_release(folder: Path, release: str) -> None:
    expected = read_patched_file("plays.json")
    expected[release] = {**expected[release], "hooks": {"status": 4, "east9 goes on as": "master"}}
    store_outcome(release, "hooks", expected[release]["hooks"])
    assert read_patched_file("plays.json") == expected


@pytest.mark.parametrize("order", list(permutations(["1.4.0", "1.5.0", "1.6.0"])), ids=" ".join)
def test_new_play_counts_only_for_releases_that_ran_it_and_is_stored_once(folder: Path, order: tuple[str, ...]) -> None:
    for count, release in enumerate(order, 1):
        store_patched_file(release, "plays.json", {**recorded_outcomes(release), "new": {"status": 77}})
        having = {other for other, outcomes in read_patched_file("plays.json").items() if "new" in outcomes}
        assert having == set(order[:count])
    assert [path.parent.name for path in folder.glob("*/plays.json") if '"status": 77' in path.read_text()] == ["1.4.0"]


def test_new_release_inherits_no_play_that_was_not_run_on_it(folder: Path) -> None:
    (folder / RELEASES[-1] / "plays.json").unlink()
    store_outcome(RELEASES[-1], "hooks", {"status": 0})
    assert recorded_outcomes(RELEASES[-1]) == {"hooks": {"status": 0}}
