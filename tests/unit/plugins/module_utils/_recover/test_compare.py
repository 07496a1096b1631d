# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a comparison counts and proves, with nodes that answer the scripts from a table. Real servers run the scripts in the integration tests."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.clock import Clock
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import ReplyError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.compare import compare
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.compare_scripts import MISSING, SCAN, verdict
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.key_comparison import (
    KeyComparison,
    KeyDifference,
    comparison_lines,
)
from unit.scripted import ScriptedFleet

A, B, C = (Address(f"10.0.0.{number}", 6379) for number in (1, 2, 3))


class Ticking(Clock):
    time_s = 0.0

    def now_s(self) -> float:
        self.time_s += 0.01
        return self.time_s


@dataclass
class Node:
    fingerprints: dict[str, str]
    later: dict[str, object] = field(default_factory=dict)
    """What `INFO` shows from its second call on."""
    refusal: ReplyError | None = None
    _info: dict[str, object] = field(default_factory=dict)

    def __call__(self, command: Sequence[Any]) -> Any:
        if command[0] == "INFO":
            fields, self._info = {"db0": f"keys={len(self.fingerprints)}", **self._info}, self.later
            return "\n".join(f"{name}:{value}" for name, value in fields.items())
        if self.refusal:
            return self.refusal
        if command[1] == SCAN:
            start, end = int(command[4]), int(command[4]) + 5
            return [str(end if end < len(self.fingerprints) else 0), " ".join(list(self.fingerprints)[start:end]), "0"]
        names = command[4].split()
        if command[1] == MISSING:
            return [" ".join(name for name in names if name not in self.fingerprints)]
        return [" ".join(self.fingerprints.get(name, "-") for name in names[:3]), ""]


def keys(start: int, end: int) -> dict[str, str]:
    return {f"k{number}": "value" for number in range(start, end)}


def compared(*nodes: Node | None, budget_s: float = 10) -> KeyComparison:
    servers: dict[Address, Any] = dict(zip((A, B, C), nodes, strict=False))
    return compare(ScriptedFleet((), servers), Ticking(), list(servers), budget_s)


def test_comparison_counts_extra_keys_and_does_not_treat_superset_as_equal() -> None:
    found = compared(Node(keys(0, 12)), Node(keys(0, 20)), Node(keys(0, 12)))
    assert (found.between(A, B), found.between(B, A)) == (KeyDifference(0, 8, 0, 12), KeyDifference(8, 0, 0, 12))
    assert [pair["equal"] for pair in found.as_result()["pairs"]] == [False, True, False]
    assert len(comparison_lines(found.as_result())) == 3


def test_comparison_that_runs_out_of_time_does_not_prove_equality() -> None:
    found = compared(Node(keys(0, 500)), Node(keys(0, 500)), budget_s=1)
    assert 0 < found.covered_percent < 50
    assert not found.proves_equal(A, B)
    assert f"{found.covered_percent} %" in comparison_lines(found.as_result())[-1]
    assert not compared(Node(keys(0, 5)), Node(keys(5, 9)), budget_s=0).proves_equal(A, B)


def test_a_comparison_that_ends_early_has_seen_keys_of_each_node() -> None:
    found = compared(Node(keys(0, 500)), Node(keys(500, 1000)), budget_s=1)
    assert found.differences[A, B].only_here
    assert found.differences[A, B].only_there


@pytest.mark.parametrize("later", [{"run_id": "new"}, {"rdb_changes_since_last_save": 1}, {"master_link_status": "up"}])
def test_node_changing_during_comparison_is_not_proved_equal(later: dict[str, object]) -> None:
    found = compared(Node(keys(0, 3)), Node(keys(0, 3), later), Node(keys(0, 3)))
    assert (found.changed, found.proves_equal(A, B), found.proves_equal(A, C)) == ({B}, False, True)


def test_rdb_save_during_comparison_does_not_prevent_proof_of_equality() -> None:
    assert compared(Node(keys(0, 3)), Node(keys(0, 3), {"rdb_saves": 1})).proves_equal(A, B)


@pytest.mark.parametrize(
    "node", [None, Node(keys(0, 9), {"loading": 1}), Node({}, refusal=ReplyError("", "NOPERM", "the key 'private'"))]
)
def test_comparison_skips_unreadable_node_and_compares_remaining_nodes(node: Node | None) -> None:
    found = compared(node, Node(keys(0, 9)), Node(keys(1, 9)))
    assert (list(found.unread), found.between(A, B), found.between(B, C)) == ([A], None, KeyDifference(1, 0, 0, 8))
    assert "private" not in str(found.as_result())
    assert not compared(node, Node({})).proves_equal(A, B)


@pytest.mark.parametrize(
    ("here", "there", "expected"),
    [
        ("a@5000", "a@5900", "same"),
        ("a@5000", "a@6100", "different"),
        ("a@5000", "a", "different"),
        ("?", "?", "unknown"),
        ("~a", "~a", "same"),
        ("~a", "~b", "unknown"),
        ("~a", "b", "different"),
        ("?", "-", "only_here"),
    ],
)
def test_key_fingerprints_are_classified_as_same_different_missing_or_unknown(
    here: str, there: str, expected: str
) -> None:
    assert verdict(here, there, tolerance_ms=1000) == expected
