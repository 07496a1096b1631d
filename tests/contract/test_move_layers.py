# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Inside ``_move`` imports lead downward, no step knows another, and only the record changes the state of a run.

``test_layers.py`` holds the order of the packages, and that there is no circle.
"""

from __future__ import annotations

import ast
from dataclasses import fields
from pathlib import Path

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.record import Record

MOVE = Path(__file__).resolve().parents[2] / "plugins/module_utils/_move"
FILES = {".".join(path.relative_to(MOVE).with_suffix("").parts): path for path in sorted(MOVE.rglob("*.py"))}
LAYERS = (
    *("values", "record", "result", "publishers", "arrivals", "stranded", "context"),
    *("queries", "commands", "faults", "steps", "strategies"),
    *("single_move", "move_to_target", "main"),
)
"""The files and folders of ``_move``, the lowest first."""

FIELDS = {field.name for field in fields(Record)}
READING_METHODS = {"as_result", "copy", "get", "items", "keys", "values"}


def imports(name: str) -> set[str]:
    """The files of ``_move`` that a file imports."""
    found = set()
    for node in ast.walk(ast.parse(FILES[name].read_text())):
        if isinstance(node, ast.ImportFrom) and 0 < node.level <= name.count(".") + 1:
            module = [*name.split(".")[: -node.level], *filter(None, [node.module])]
            found |= {".".join(module), *(".".join([*module, alias.name]) for alias in node.names)}
    return found & set(FILES)


def layer(name: str) -> str:
    return name.partition(".")[0]


def opens_a_step(name: str) -> bool:
    return "run.step(" in FILES[name].read_text()


def is_field(node: ast.AST) -> bool:
    """Whether an expression is ``record.FIELD`` or ``ANYTHING.record.FIELD``."""
    return isinstance(node, ast.Attribute) and node.attr in FIELDS and ast.unparse(node.value).endswith("record")


def changes_of_the_record(source: str) -> list[int]:
    """The lines that assign a field of the record, or change what a field holds."""
    lines = []
    for node in ast.walk(ast.parse(source)):
        if isinstance(getattr(node, "ctx", None), ast.Store | ast.Del):
            changed = node.value if isinstance(node, ast.Subscript) else node
        elif isinstance(node, ast.Call) and isinstance(node.func, ast.Attribute):
            changed = node if node.func.attr in READING_METHODS else node.func.value
        else:
            continue
        if is_field(changed):
            lines.append(node.lineno)
    return lines


def test_every_switchover_source_file_belongs_to_declared_layer() -> None:
    assert {layer(name) for name in FILES} == set(LAYERS)


def test_import_scanner_finds_known_imports() -> None:
    assert {"context", "steps.probe", "strategies.trigger_and_promote"} <= imports("strategies.fenced")


def test_no_switchover_module_imports_from_higher_layer() -> None:
    pairs = [(name, other) for name in FILES for other in imports(name)]
    assert [pair for pair in pairs if LAYERS.index(layer(pair[0])) < LAYERS.index(layer(pair[1]))] == []


def test_switchover_step_modules_do_not_import_each_other() -> None:
    pairs = [(name, other) for name in FILES for other in imports(name)]
    assert [pair for pair in pairs if layer(pair[0]) == layer(pair[1]) == "steps"] == []


def test_only_step_modules_and_move_to_target_start_timeline_steps() -> None:
    """The second move waits for the Sentinels before its own discovery, and counts that time as part of it."""
    assert set(filter(opens_a_step, FILES)) == {name for name in FILES if layer(name) == "steps"} | {"move_to_target"}


def test_switchover_record_fields_are_not_mutated_outside_record_class() -> None:
    paths = [*FILES.values(), *(MOVE.parent / "_drain").glob("*.py"), MOVE.parents[1] / "modules/failover.py"]
    assert {str(path): lines for path in paths if (lines := changes_of_the_record(path.read_text()))} == {}


@pytest.mark.parametrize(
    "line",
    [
        "run.record.lossless = True",
        "record.leader, other = 1, 2",
        "self._run.record.left += ['x']",
        "record.notes.append('x')",
        "record.steps_ms['fence'] = 1",
        "del run.record.left[0]",
    ],
)
def test_source_scanner_detects_mutation_of_record_fields(line: str) -> None:
    assert changes_of_the_record(line) == [1]
