# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What an interrupted run is credited with, if the master has moved again since."""

from __future__ import annotations

import json

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.move import Move, intent
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.history import Author
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.history_journal import Pending, recorded_moves
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.window import judge, read_window

SERVERS = ("a:1", "b:1", "c:1")


@pytest.mark.parametrize(
    ("old_master", "hour", "credited"),
    [("a:1", 11, []), ("b:1", 11, ["b:1"]), ("a:1", 9, ["c:1"]), ("other:1", 11, ["c:1"])],
    ids=["not moved", "moved", "an earlier move", "another deployment"],
)
def test_outcome_of_interrupted_switchover_is_inferred_from_next_history_record(tmp_path, old_master, hour, credited):
    line = {
        "format": 1,
        "master_name": "m",
        "changed": True,
        "outcome": "switched",
        "old_master": old_master,
        "new_master": "c:1",
    }
    history = tmp_path / "moves"
    history.write_text(json.dumps({**line, "started_at": f"2026-01-01T{hour:02}:00:00.637Z"}))
    interrupted = Pending(
        "run", Author("drain"), SERVERS, "host:1", (intent("m", "a:1", "2026-01-01T10:00:00Z", "", {}),)
    )
    found, left = interrupted.settle([Move("m", "refused", old_master="c:1")], SERVERS, recorded_moves(str(history)))
    assert ([move.new_master for move in found], left.moves) == (credited, ())


def test_only_a_finished_move_that_the_history_has_is_left_out():
    shown, unshown = (Move(name, "switched").with_run_id("run") for name in "mn")
    begun = intent("o", "a:1", "2026-01-01T10:00:00Z", "", {}).with_run_id("run")
    interrupted = Pending("run", Author("drain"), SERVERS, "host:1", (shown, unshown, begun))
    assert interrupted.without([shown, begun]).moves == (unshown, begun)


def test_summary_says_which_switchovers_are_not_of_this_run():
    window, earlier = read_window({"role": "rolling"}), Move("m", "switched", old_master="a:1", new_master="b:1")
    assert "That includes 1 switchover of an interrupted run." in judge(window, [earlier]).sentences
    assert "interrupted" not in judge(window).headline
