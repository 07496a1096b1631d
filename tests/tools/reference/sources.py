# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads the documentation of the public plugins, roles and playbooks.

The files are parsed here because `ansible-doc` takes seconds, and its output differs between versions of Ansible.
"""

from __future__ import annotations

import ast
import functools
import itertools
import re
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible.module_utils.common.dict_transformations import dict_merge
from ansible.module_utils.common.yaml import yaml_load

ROOT = Path(__file__).resolve().parents[3]
COLLECTION = "redis_ha.sentinel."
PLUGIN_FILES = {
    "module": "modules/*.py",
    "inventory": "inventory/*.py",
    "lookup": "lookup/*.py",
    "filter": "filter/*.yml",
}
RESULT = re.compile(r"Sets C\((\w+)\) to (.+)")
"""An argument spec has no section for results, so a role describes each in a paragraph of this form."""

Fields = dict[str, dict[str, Any]]
"""Options, variables or return values by name, in the format of Ansible's documentation."""


@dataclass(frozen=True)
class Plugin:
    """A module or another plugin. `doc` is its DOCUMENTATION, merged with this collection's doc fragments."""

    kind: str
    name: str
    source: str
    doc: dict[str, Any]
    examples: str
    returns: Fields


@dataclass(frozen=True)
class Playbook:
    """The comment at the top of a playbook: paragraphs of Markdown, the first a summary, and example commands."""

    paragraphs: list[str]
    commands: list[str]


def paragraphs(description: str | list[str]) -> list[str]:
    """Return a description as a list. Ansible also accepts a single string."""
    return [description] if isinstance(description, str) else description


def _constants(path: Path) -> dict[str, Any]:
    assignments = (node for node in ast.walk(ast.parse(path.read_text())) if isinstance(node, ast.Assign))
    return {ast.unparse(it.targets[0]): it.value.value for it in assignments if isinstance(it.value, ast.Constant)}


@functools.cache
def fragment(name: str) -> dict[str, Any]:
    """Read a doc fragment of this collection, such as `connection` or `attributes.idempotent`."""
    file, _dot, part = name.partition(".")
    return dict(yaml_load(_constants(ROOT / f"plugins/doc_fragments/{file}.py")[part.upper() or "DOCUMENTATION"]))


def _with_fragments(doc: dict[str, Any]) -> dict[str, Any]:
    for name in doc.get("extends_documentation_fragment", ()):
        if name.startswith(COLLECTION):
            shared = fragment(name.removeprefix(COLLECTION))
            # The plugin's own values win, and its own options stay first.
            merged = dict_merge(doc, dict_merge(shared, doc))
            doc = merged | {"notes": [*doc.get("notes", ()), *shared.get("notes", ())]}
    return doc


def _read_plugin(kind: str, path: Path) -> Plugin:
    if path.suffix == ".yml":
        parts = yaml_load(path.read_text())
    else:
        parts = _constants(path)
        parts |= {name: yaml_load(parts.get(name, "")) for name in ("DOCUMENTATION", "RETURN")}
    doc = _with_fragments(parts["DOCUMENTATION"])
    if kind == "module":
        # Such options are private to the roles. In a filter or a lookup, `_input` and `_terms` are public.
        doc["options"] = {name: option for name, option in doc["options"].items() if not name.startswith("_")}
    return Plugin(kind, path.stem, str(path.relative_to(ROOT)), doc, parts["EXAMPLES"].strip(), parts["RETURN"] or {})


@functools.cache
def plugins() -> list[Plugin]:
    """Read every public module and plugin."""
    return [
        _read_plugin(kind, path)
        for kind, pattern in PLUGIN_FILES.items()
        for path in sorted((ROOT / "plugins").glob(pattern))
        if "[INTERNAL]" not in path.read_text()
    ]


@functools.cache
def entry_points(role: str) -> dict[str, dict[str, Any]]:
    """Read the argument spec of a role."""
    return dict(yaml_load((ROOT / f"roles/{role}/meta/argument_specs.yml").read_text())["argument_specs"])


def role_results(role: str) -> Fields:
    """Return the variables that a role sets."""
    matches = map(RESULT.fullmatch, entry_points(role)["main"]["description"])
    return {it[1]: {"description": it[2][0].upper() + it[2][1:]} for it in matches if it}


def playbook(name: str) -> Playbook:
    """Read the comment that follows `---` in a playbook."""
    body = (ROOT / f"playbooks/{name}.yml").read_text().partition("\n---\n")[2].splitlines()
    lines = [line[1:].strip() for line in itertools.takewhile(lambda line: line.startswith("#"), body)]
    commands = [line for line in lines if line.startswith("ansible-playbook ")]
    prose = "\n".join(line for line in lines if line not in commands).strip()
    return Playbook([" ".join(part.split()) for part in prose.split("\n\n")], commands)
