# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""No remedy leads to a loss. Advice that can do harm always names the condition under which it does none."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._health.main import examine
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import RefusedError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.request import Request
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import SentinelView
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.decide import decide
from ansible_collections.redis_ha.sentinel.plugins.module_utils._wait.replicas import replication_progress
from ansible_collections.redis_ha.sentinel.plugins.module_utils._wait.servers import everything, missing
from unit.builders import L2, NAME, OM, master_entry, peer_entry
from unit.situations import after, before, nodes, unreachable, views

PLUGINS = Path(__file__).resolve().parents[2] / "plugins"
DOCUMENTATION = {"DOCUMENTATION", "EXAMPLES", "RETURN"}

DANGEROUS = {
    # A node that becomes a replica loses every write that its master does not have.
    r"\bREPLICAOF\b(?! NO ONE)": r"only it has|is lost|empty",
    r"[Ss]entinel (itself )?(demotes|makes (it|those) a? ?replica)": r"lost|thrown away|holds no data|empties|only it has|leaves the old master writable",
    # The old master goes on taking writes, which are thrown away later.
    r"strategy=plain|SENTINEL FAILOVER alone": r"accept|throw away|lost|leaves the old master writable",
    # A reset makes a Sentinel forget every server that is not attached at that moment, and abandon its failover.
    # A leader then names the node that it watches again. That is right only if this node is the master again.
    r"SENTINEL RESET": r"never during a failover|no failover is going on|Only if it then reports {}, which the leader still watches",
    # Applications that ask for that name find no master any more.
    r"SENTINEL REMOVE": r"applications|which of these nodes is the master",
    r"FAILOVER ABORT": r"Wait for it to end|wait",
    # The replicas copy what a dead master had saved, if it comes back as a master.
    r"\b[Mm]aster\b.*\b[Ss]tart (it|the master)\b": r"[Dd]o not start it yet|start it as a replica",
    r"replica-read-only no\b(?!: )": r"says replica-read-only no|has replica-read-only no",
    r"\b(FLUSHALL|FLUSHDB|SHUTDOWN|DEBUG)\b": r"never",
}
"""Each kind of advice, and the condition that must stand in the same text. Both are regular expressions."""


def skipped(tree: ast.AST) -> set[int]:
    """The texts that do not count by themselves: documentation, and the parts of an f-string."""
    found = set()
    for node in ast.walk(tree):
        if isinstance(node, (ast.Module, ast.ClassDef, ast.FunctionDef)):
            found |= {id(it.value) for it in node.body if isinstance(it, ast.Expr)}
        elif isinstance(node, ast.Assign):
            named = {target.id for target in node.targets if isinstance(target, ast.Name)}
            found |= {id(node.value)} if named & DOCUMENTATION else set()
        elif isinstance(node, ast.JoinedStr):
            found |= {id(part) for part in node.values}
    return found


def texts(path: Path) -> Iterator[tuple[int, str]]:
    """Every text of a module that is neither documentation nor a part of another text."""
    tree = ast.parse(path.read_text())
    left_out = skipped(tree)
    for node in ast.walk(tree):
        if isinstance(node, ast.JoinedStr):
            yield node.lineno, "".join(str(it.value) if isinstance(it, ast.Constant) else "{}" for it in node.values)
        elif isinstance(node, ast.Constant) and isinstance(node.value, str) and id(node) not in left_out:
            yield node.lineno, node.value


SENTENCES = [
    pytest.param(text, id=f"{path.relative_to(PLUGINS)}:{line}")
    for path in sorted(PLUGINS.rglob("*.py"))
    for line, text in texts(path)
    # A remedy consists of whole sentences.
    if re.search(r"[.,]$|alone leaves", text.strip())
    and " " in text.strip()
    and any(re.search(advice, text) for advice in DANGEROUS)
]


def test_source_scan_finds_remedies_with_dangerous_advice() -> None:
    assert len(SENTENCES) > 10


@pytest.mark.parametrize("text", SENTENCES)
def test_dangerous_advice_always_includes_safety_condition(text: str) -> None:
    for advice, condition in DANGEROUS.items():
        if re.search(advice, text):
            assert re.search(condition, text), f"{advice} without {condition}: {text}"


def test_sentinel_reset_advice_always_mentions_forget_module() -> None:
    by_hand = [text for (text,) in (it.values for it in SENTENCES) if "SENTINEL RESET" in text]
    assert by_hand
    assert [text for text in by_hand if not re.search(r"(module |redis_ha\.sentinel\.)forget", text)] == []


@pytest.mark.parametrize("advice", DANGEROUS)
def test_every_dangerous_advice_pattern_catches_unsafe_example(advice: str) -> None:
    told = {
        "SENTINEL RESET": "SENTINEL RESET on every Sentinel.",
        "SENTINEL REMOVE": "SENTINEL REMOVE it.",
        "FAILOVER ABORT": "FAILOVER ABORT on it.",
    }
    candidates = [
        "Attach it: REPLICAOF the master.",
        "Sentinel demotes it within 20 s: look again.",
        "Ask for strategy=plain.",
        "CONFIG SET replica-read-only no on it.",
        "FLUSHALL on it.",
        "The master is down: start it.",
        *told.values(),
    ]
    assert any(re.search(advice, text) and not re.search(DANGEROUS[advice], text) for text in candidates)


def told_of_a_dead_master(*flags: str) -> Iterator[str]:
    """Every remedy for a deployment in which only the master is dead, and the Sentinels show it with these flags."""
    seen = views(master=master_entry(flags=frozenset({"master", *flags})))
    context = before(seen, nodes(unreachable(OM)))
    yield from (check.remedy for check in examine(context, "before"))
    yield from (check.remedy for check in examine(after(seen, nodes(unreachable(OM))), "after"))
    yield from (check.remedy for check in replication_progress(context.snapshot, 0).unsettled)
    yield from (row.remedy for row in missing(context.snapshot, everything(context.snapshot), 0))
    with pytest.raises(RefusedError) as refused:
        decide(context.snapshot, Request(NAME, strategy="fenced"))
    yield refused.value.remedy


@pytest.mark.parametrize("flags", [(), ("s_down", "o_down")], ids=["not yet noticed", "down"])
def test_no_remedy_advises_starting_dead_master(flags: tuple[str, ...]) -> None:
    remedies = [remedy for remedy in told_of_a_dead_master(*flags) if remedy]
    assert sum("do not start it yet" in remedy.lower() for remedy in remedies) >= 5
    assert [remedy for remedy in remedies if re.search(r"\b[Ss]tart it\b(?! yet)", remedy)] == []


def test_remedy_for_replaced_sentinel_is_to_forget_old_run_id() -> None:
    replaced = SentinelView(Address(L2.host, 0), error="Connection refused", error_code="unreachable")
    row = peer_entry(replaced.address, flags=frozenset({"sentinel", "s_down"}))
    counting = [replace(view, peers=(*view.peers, row)) for view in views(quorum_ok=False)]
    wrong = {it.name: it.remedy for it in examine(before([*counting, replaced]), "before") if it.status != "ok"}
    assert wrong.keys() == {"sentinels_reachable", "quorum"}
    assert all(remedy.startswith("Let the Sentinels forget the old run ids") for remedy in wrong.values())
