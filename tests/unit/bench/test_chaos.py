# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The campaign's seeds cover what they promise, and its oracle finds each kind of wrong and nothing else."""

from __future__ import annotations

from collections import Counter
from dataclasses import replace
from typing import Any

import pytest

from bench.chaos import oracle
from bench.chaos.__main__ import _parser, summary
from bench.chaos.faults import Saboteur
from bench.chaos.oracle import FALSE_LOSSLESS, LOST, TWO_MASTERS, UNTRUE, Finding, Look, Run, Write
from bench.chaos.plans import FAULTS, NODES, SENTINELS, SERVERS, Fault, Plan, kills, plan_of
from bench.chaos.trial import Verdict
from lab.faults.write_commands import TransactionTracker

OLD, NEW, OTHER = "a:1", "b:2", "c:3"
BEFORE = Look({OLD: "", NEW: OLD, OTHER: OLD}, {"s:1": OLD, "s:2": OLD})
MOVED = Look({OLD: NEW, NEW: "", OTHER: NEW}, {"s:1": NEW, "s:2": NEW})
TWO = replace(MOVED, follows={OLD: NEW, NEW: "", OTHER: ""})
NONE = replace(BEFORE, follows={OLD: NEW, NEW: OLD, OTHER: OLD})
PLANS = [plan_of(seed) for seed in _parser().parse_args([]).seeds]


def streak(node: str, first_s: int, last_s: int) -> list[Write]:
    """A write each second. Its number tells node and time."""
    base = 100 * int(node[-1])
    return [Write(base + at_s, node, at_s, at_s + 0.1, base + first_s, True) for at_s in range(first_s, last_s + 1)]


WRITES = streak(OLD, 1, 4) + streak(NEW, 5, 9)
ALL = frozenset(write.number for write in WRITES)


def run(outcome: str = "switched", new_master: str = NEW, action: str = "move", **facts: Any) -> Run:
    host, port = new_master.split(":")
    result = {"outcome": outcome, "error": None, "new_master": {"host": host, "port": port}, "plan": {"action": action}}
    result["lossless"] = facts.pop("lossless", True if outcome == "switched" else None)
    looked_s = dict.fromkeys((OLD, NEW, OTHER), 7.5)
    return replace(Run(result, NEW, 0.5, BEFORE, MOVED, MOVED, ALL, looked_s), **facts)


def test_default_seeds_give_200_single_fault_and_100_harsher_trials_on_four_versions() -> None:
    assert Counter((plan.server, plan.single) for plan in PLANS) == {
        (server, single): 50 if single else 25 for server in SERVERS for single in (True, False)
    }
    assert [plan_of(int(plan.name)) for plan in PLANS] == PLANS


def test_default_seeds_cover_every_fault_type_timing_and_server() -> None:
    faults = [fault for plan in PLANS for fault in plan.faults]
    assert {(it.name, it.delivered) for it in faults} == {(name, when) for name in FAULTS for when in (True, False)}
    for name in ("stop", "kill", "restart"):
        assert {fault.victim for fault in faults if fault.name == name} >= {*NODES, *SENTINELS}
    assert all(hasattr(Saboteur, f"_{name}") for name in FAULTS)


def test_kill_trials_cover_every_injection_point() -> None:
    assert len({(plan.faults, plan.unattended) for plan in kills(["redis-7.0"])}) == 12 * 2 * 2


def test_fault_scheduled_after_last_command_is_rescheduled_within_run() -> None:
    plan = Plan("1", "redis-7.0", (Fault("cut", 12, later=3), Fault("cut", "REPLICAOF")))
    assert plan.within(9).faults == (Fault("cut", 3), Fault("cut", "REPLICAOF"))


@pytest.mark.parametrize("seeds", ["", "x", "9-3", "1,,2"])
def test_empty_or_malformed_seeds_argument_is_rejected(seeds: str, capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit):
        _parser().parse_args(["--seeds", seeds])
    assert "such as 7,20-40" in capsys.readouterr().err


def test_commands_queued_by_multi_count_as_executed_only_at_exec() -> None:
    def message(*commands: str) -> bytes:
        return "".join(f"*1\r\n${len(command)}\r\n{command}\r\n" for command in commands).encode()

    transactions = TransactionTracker()
    assert transactions.run_by("one", message("MULTI", "SAVE")) == []
    assert transactions.run_by("other", message("PING", "MULTI", "SHUTDOWN", "DISCARD")) == [["PING"]]
    assert transactions.run_by("one", message("ROLE", "EXEC", "INFO")) == [["SAVE"], ["ROLE"], ["INFO"]]


def test_acknowledged_write_missing_on_master_counts_as_lost() -> None:
    assert oracle.lost(WRITES, ALL) == []
    assert oracle.lost(WRITES, ALL - {104}) == [Finding(LOST, "1 writes (1 of direct clients) that a:1 acknowledged")]


@pytest.mark.parametrize(
    ("writes", "kinds"),
    [
        pytest.param(WRITES, [], id="one after the other"),
        pytest.param(WRITES + streak(OLD, 10, 12), [], id="there and back"),
        pytest.param([*streak(OLD, 1, 3), Write(104, OLD, 4, 8, 101, True), *streak(NEW, 5, 9)], [], id="a slow reply"),
        pytest.param(WRITES + streak(OTHER, 6, 6), [TWO_MASTERS], id="one write elsewhere"),
        pytest.param(streak(OLD, 1, 6) + streak(NEW, 5, 9), [TWO_MASTERS], id="overlap"),
    ],
)
def test_oracle_reports_split_brain_only_for_overlapping_writes_on_two_nodes(
    writes: list[Write], kinds: list[str]
) -> None:
    assert [finding.kind for finding in oracle.two_masters(writes)] == kinds


@pytest.mark.parametrize(
    ("judged", "more", "kinds"),
    [
        pytest.param(run(), [], [], id="true"),
        pytest.param(run(at_end=TWO), [], [UNTRUE], id="switched beside a second master"),
        pytest.param(run(at_end=replace(MOVED, named=BEFORE.named)), [], [UNTRUE], id="Sentinels not told"),
        pytest.param(run(new_master=OTHER), [], [UNTRUE], id="not the target"),
        pytest.param(run("unchanged", at_end=NONE), [], [UNTRUE], id="unchanged without a master"),
        pytest.param(run("aborted", OLD, after_faults=BEFORE), [], [], id="aborted"),
        pytest.param(run("aborted", OLD, after_faults=NONE), [], [UNTRUE], id="a demotion arrives after aborted"),
        pytest.param(run("aborted", NEW, after_faults=BEFORE), [], [UNTRUE], id="aborted names the planned master"),
        pytest.param(run("unknown", at_end=TWO), [], [], id="unknown"),
        pytest.param(run(result={"msg": "Traceback"}), [], [UNTRUE], id="crash"),
        pytest.param(run(held=ALL - {104}), [], [FALSE_LOSSLESS], id="a write of the old master is gone"),
        pytest.param(run(held=ALL - {104}, lossless=False), [], [], id="and the result says so"),
        pytest.param(run(), streak(OTHER, 6, 6), [FALSE_LOSSLESS], id="a write of a second master is gone"),
        pytest.param(run(held=ALL - {104}, began_s=4.5), [], [], id="lost before this move"),
        pytest.param(
            run(held=ALL - {104}, began_s=4.5, action="finish"), [], [FALSE_LOSSLESS], id="lost in its first half"
        ),
        pytest.param(run(held=frozenset(), died_s={NEW: 7}, meddled=True), [], [FALSE_LOSSLESS], id="wiped in sight"),
        pytest.param(run(held=frozenset(), died_s={NEW: 8}, meddled=True), [], [], id="wiped after the last look"),
        pytest.param(run(at_end=TWO, meddled=True), streak(OTHER, 8, 9), [], id="a rival after the last look"),
        pytest.param(
            run(at_end=TWO, meddled=True, lossless=False), streak(OTHER, 6, 9), [UNTRUE], id="a rival in sight"
        ),
    ],
)
def test_oracle_flags_module_result_that_contradicts_observed_state(
    judged: Run, more: list[Write], kinds: list[str]
) -> None:
    assert [finding.kind for finding in oracle.untrue(judged, WRITES + more)] == kinds


def test_multi_fault_trial_counts_lost_writes_but_fails_only_on_false_result() -> None:
    seen = [Finding(LOST, ""), Finding(UNTRUE, "")]
    single, beyond = Verdict(PLANS[0], True, seen=seen), Verdict(PLANS[2], False, seen=seen)
    assert (single.findings, beyond.findings) == (seen, seen[1:])
    rows = [line.replace(" ", "") for line in summary([single, beyond])[2:4]]
    assert rows == ["|onefault|1|0|1|0|1|0|0|0|0|", "|beyondonefault|1|0|(1)|(0)|1|0|(0)|(0)|0|"]
