# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The table of errors has the codes of the source."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from pathlib import Path

from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.error_table import ERRORS, SECTIONS

ROOT = Path(__file__).resolve().parents[2]
TABLE = "plugins/module_utils/_model/error_table.py"
SOURCES = {path: ast.parse(path.read_text()) for path in (ROOT / "plugins").rglob("*.py") if path != ROOT / TABLE}

RAISING = re.compile(r"failure|refusal|(Guard|Refused|Aborted|Incomplete|UnknownOutcome|Failover)Error")
"""What takes an error code as its first argument."""
DECIDING = ("_state", "_checks", "takeover", "_plan", "_drain")
"""The packages in which the name of a critical finding is the code of a refusal."""
COMPOSED = {
    f"{server}_{cause}"
    for server in ("sentinel", "node")
    for cause in ("auth", "tls", "not_permitted", "clients", "unreachable")
}


def texts(node: ast.AST) -> set[str]:
    """The words that an expression can yield, as far as they stand in it."""
    if isinstance(node, ast.Constant) and isinstance(node.value, str):
        return set(re.findall(r"^[a-z_]+$", node.value))
    if isinstance(node, ast.IfExp):
        return texts(node.body) | texts(node.orelse)
    if isinstance(node, ast.BoolOp):
        return set().union(*map(texts, node.values))
    return set()


def takes_a_code(call: ast.Call, path: Path) -> bool:
    called = call.func.id if isinstance(call.func, ast.Name) else getattr(call.func, "attr", "")
    if called == "Check" and path.parent.name in DECIDING:
        return len(call.args) > 1 and "critical" in ast.unparse(call.args[1]).lower()
    return bool(RAISING.fullmatch(called)) or (called == "_failed" and path.parent.name == "modules")


def codes_in(tree: ast.AST, path: Path) -> Iterator[str]:
    """The codes that a file raises, or puts into a result."""
    for node in ast.walk(tree):
        if path.name == "eligibility.py":
            yield from (word for word in texts(node) if word.startswith("target_"))
        if isinstance(node, ast.Call) and node.args and takes_a_code(node, path):
            yield from texts(node.args[0])
        if isinstance(node, ast.Dict):
            values = (
                value for key, value in zip(node.keys, node.values, strict=True) if key and texts(key) == {"error"}
            )
            yield from (code for value in values for code in texts(value))


def test_every_raised_error_code_is_in_error_table() -> None:
    raised = {code for path, tree in SOURCES.items() for code in codes_in(tree, path)} | COMPOSED
    assert {"too_late", "no_quorum", "drill_failed", "name_unknown", "target_down"} <= raised
    assert raised - set(ERRORS) == set(), f"add a row to {TABLE}, and run `make generate`"


def test_every_error_table_code_appears_in_source() -> None:
    words = {word for tree in SOURCES.values() for node in ast.walk(tree) for word in texts(node)}
    assert {row.code for row in ERRORS.values()} - words - COMPOSED == set()


def test_error_table_has_no_duplicate_keys() -> None:
    assert len(ERRORS) == sum(len(section.rows) for section in SECTIONS)


def test_every_error_has_meaning_advice_and_valid_outcome() -> None:
    for key, row in ERRORS.items():
        assert row.meaning, key
        assert row.advice, key
        assert "](" not in row.advice, f"{key}: a result cannot show a link"
        assert row.outcome in ("", "refused", "aborted", "incomplete", "unknown"), key
        assert row.code in ERRORS, key
