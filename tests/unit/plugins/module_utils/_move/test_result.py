# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a result says of the master and of the times is true, and the keys of the first release are still there."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.notes import IF_LOADMODULE, has_only_saved_roles
from unit.builders import OM, R
from unit.faults import Fault
from unit.runs import masters, run
from unit.world import World


@pytest.mark.parametrize("promotion", ["program", "sentinel"])
def test_result_times_the_steps_that_ran_and_the_agreement(promotion: str) -> None:
    result = run(World(1), promotion=promotion)
    taken = {entry["step"] for entry in result["timeline"] if entry["kind"] == "step_begins"}
    assert set(result["phases_ms"]) == {*taken, "agree", "steer"}
    assert [step for step in result["phases_ms"].keys() - taken if result["phases_ms"][step]] == []
    at_ms = {entry["kind"]: entry["at_ms"] for entry in result["timeline"]}
    assert result["agree_ms"] == pytest.approx(at_ms["agreed"] - at_ms["promoted"], abs=0.11)
    assert result["agree_ms"] < result["write_gap_ms"]


def test_agree_ms_is_none_without_switchover() -> None:
    assert run(World(1), target=OM)["agree_ms"] is None


@pytest.mark.parametrize(("word", "outcome"), [("REPLICAOF 10.", "aborted"), ("CLIENT SETNAME", "refused")])
def test_aborted_or_refused_switchover_reports_current_master_as_new_master(word: str, outcome: str) -> None:
    world = World(1)
    world.faults.append(Fault("refuse", word, OM, alone=outcome == "refused", times=9))
    result = run(world, target=R)
    assert (result["outcome"], masters(world)) == (outcome, [OM])
    assert (result["new_master"], result["plan"]["new_master"]) == (OM.as_result(), R.as_result())


def test_switchover_succeeds_if_config_rewrite_works_on_retry() -> None:
    world = World(1)
    lost = Fault("lose_before", "CONFIG REWRITE", R, alone=True, times=2)
    world.faults.append(lost)
    result = run(world, target=R)
    assert (result["outcome"], lost.struck, world.nodes[R].rewritten_master) == ("switched", 2, None)


def test_refused_config_rewrite_suggests_rewrite_config_false() -> None:
    world = World(1)
    world.faults.append(Fault("refuse", "CONFIG REWRITE", R, alone=True, times=9))
    result = run(world, target=R)
    assert (result["error"], result["seen"]) == ("left_to_do", {"unwritable": [str(R)]})
    assert result["remedy"].endswith("rewrite_config=false from now on.")


def test_an_old_master_that_comes_back_as_a_master_is_demoted_at_once() -> None:
    world = World(1)
    old = world.nodes[OM]
    world.faults.append(Fault("run", "CLIENT KILL", OM, skip=1, action=lambda: world.restart(old, None, old.data)))
    result = run(world, target=R)
    assert (result["outcome"], result["lossless"], masters(world)) == ("switched", False, [R])
    assert result["phases_ms"]["settle"] < 1000
    assert old.rewritten_master == R


@pytest.mark.parametrize(
    ("error", "note"),
    [
        ("ERR Rewriting config file: Read-only file system", f"warning: CONFIG REWRITE failed on {OM}"),
        ("ERR The server is running without a config file", f"{OM} has no configuration file"),
    ],
)
def test_no_op_run_notes_config_rewrite_error_without_failing(error: str, note: str) -> None:
    world = World(1)
    run(world, target=R)
    world.faults.append(Fault("refuse", "CONFIG REWRITE", OM, alone=True, times=9, error=error))
    world.nodes[OM].rewrites = 0
    result = run(world, target=R)
    assert (result["outcome"], result["changed"], result["error"]) == ("unchanged", False, None)
    assert any(it.startswith(note) for it in result["notes"])


DENIED, FULL = "ERR Rewriting config file: Permission denied", "ERR Rewriting config file: No space left on device"
OF_THE_LOG = "ERR Rewriting config file: Illegal seek"


@pytest.mark.parametrize(
    ("errors", "outcome"),
    [
        ((DENIED, DENIED, DENIED), "switched"),
        (
            (DENIED, "ERR Rewriting config file: Resource busy", "ERR Rewriting config file: Read-only file system"),
            "switched",
        ),
        ((DENIED, DENIED, "ERR The server is running without a config file"), "switched"),
        ((DENIED, OF_THE_LOG, "ERR Rewriting config file: Invalid seek"), "switched"),
        ((OF_THE_LOG, OF_THE_LOG, ""), "incomplete"),
        ((OF_THE_LOG, OF_THE_LOG, FULL), "incomplete"),
        ((DENIED, DENIED, ""), "incomplete"),
        ((DENIED, DENIED, FULL), "incomplete"),
        ((FULL, FULL, FULL), "incomplete"),
    ],
)
def test_refused_rewrites_are_a_warning_only_if_all_files_are_read_only(errors, outcome) -> None:
    world = World(1)
    for node, error in zip(world.nodes.values(), errors, strict=True):
        node.rewrite_error = error
    result = run(world, target=R)
    assert (result["outcome"], result["lossless"], masters(world)) == (outcome, True, [R])
    assert sum(it.startswith("warning: CONFIG REWRITE failed") for it in result["notes"]) == (outcome == "switched")


def test_no_op_run_calls_config_rewrite_unconfirmed_after_lost_reply() -> None:
    world = World(1)
    run(world, target=R)
    world.faults.append(Fault("hang_after", "CONFIG REWRITE", OM, alone=True, times=9))
    world.nodes[OM].rewrites = 0
    result = run(world, target=R)
    assert (result["outcome"], result["error"]) == ("unchanged", None)
    (note,) = (it for it in result["notes"] if "CONFIG REWRITE" in it)
    assert note.startswith(f"warning: {OM}: CONFIG REWRITE was not confirmed")


@pytest.mark.parametrize("modern", [True, False])
def test_late_writes_remedy_fits_the_way_in_which_writes_were_blocked(modern: bool) -> None:
    world = World(1, modern=modern)

    def lose_contact() -> None:
        world.cut_off.add(R)
        world.at(world.now_s + 1.0, world.cut_off.clear)

    world.faults.append(Fault("run", f"REPLICAOF {R.host}", OM, times=9, action=lose_contact))
    result = run(world, target=R)
    assert result["error"] == "late_writes"
    assert ("pause expired" in result["remedy"], "script" in result["remedy"]) == (modern, not modern)


def rewrites(world: World) -> list[int]:
    return [node.rewrites for node in world.nodes.values()]


@pytest.mark.parametrize("modern", [True, False])
def test_no_op_run_rewrites_saved_configs_only_with_save_roles(modern: bool) -> None:
    world = World(1, modern=modern)
    run(world, target=R)
    before = rewrites(world)
    assert [run(world, check_mode, target=R)["changed"] for check_mode in (True, False)] == [False, False]
    assert run(world, True, target=R, save_roles=True)["changed"]
    assert not run(world, target=R, save_roles=True, rewrite_config=False)["changed"]
    assert rewrites(world) == before
    result = run(world, target=R, save_roles=True)
    assert (result["outcome"], result["changed"], len(result["repaired"])) == ("unchanged", True, 3)
    assert has_only_saved_roles(result["repaired"])
    assert rewrites(world) == [count + 1 for count in before]


def test_rerun_saves_unsaved_roles_only_once() -> None:
    world = World(1)
    run(world, target=R, rewrite_config=False)
    assert [run(world, check_mode, target=R)["changed"] for check_mode in (True, False, False)] == [True, True, False]
    assert [node.rewritten_master for node in world.nodes.values()] == [R, None, R]


def test_remedy_names_node_whose_config_rewrite_got_no_reply() -> None:
    world = World(1)
    world.faults.append(Fault("lose_before", "CONFIG REWRITE", R, alone=True, times=99))
    result = run(world, target=R)
    assert result["error"] == "left_to_do"
    assert result["remedy"].endswith(f"Send CONFIG REWRITE to {R}. {IF_LOADMODULE}.")


def test_remedy_of_an_aborted_run_is_not_about_read_only_files() -> None:
    world = World(1)
    for node in world.nodes.values():
        node.rewrite_error = DENIED
    world.faults.append(Fault("refuse", "SENTINEL FAILOVER mymaster", times=9, error="NOGOODSLAVE No suitable replica"))
    result = run(world, target=R)
    assert (result["outcome"], "CONFIG REWRITE" in result["remedy"]) == ("aborted", False)
    assert sum(it.startswith("warning: CONFIG REWRITE failed") for it in result["notes"]) == 1
