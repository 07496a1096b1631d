# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Renders Ansible's documentation markup, and tables of options, as Markdown."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Iterator, Sequence
from typing import Any

from antsibull_docs_parser import dom
from antsibull_docs_parser.md import MDFormatter, to_md
from antsibull_docs_parser.parser import Context, parse
from tools.reference.homes import address_of
from tools.reference.sources import COLLECTION, ROOT, Fields, fragment, paragraphs

TEMPLATES = ROOT / "tests/tools/page_templates"
SHARED_PAGES = {"connection": "connection-options.md", "move": "switchover-options.md"}
"""The doc fragments whose options have a page of their own."""
TYPES = {"str": "string", "bool": "boolean", "int": "integer", "float": "number", "dict": "dictionary", "raw": "any"}
ESCAPED_BAR = r"\|"


def table(head: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    """Render a table, or nothing if it has no rows."""
    lines = [f"| {' | '.join(cell.replace('|', ESCAPED_BAR) for cell in cells)} |" for cells in (head, *rows)]
    return "\n".join([lines[0], "|---" * len(head) + "|", *lines[1:]]) if lines[1:] else ""


def blocks(*parts: str) -> str:
    """Join the parts that are not empty with blank lines."""
    return "\n\n".join(filter(None, parts))


def section(heading: str, *parts: str, level: int = 2) -> str:
    """Render a section, or nothing if it has no content."""
    return blocks(f"{'#' * level} {heading}", *parts) if any(parts) else ""


def page(template: str, source: str, **parts: str) -> str:
    """Fill in a page template. `source` tells a contributor where to edit the text."""
    note = f"<!-- `make generate` writes this page from {source}, {TEMPLATES.relative_to(ROOT)}/{template} -->"
    return (TEMPLATES / template).read_text().format(note=note, **parts)


def literal(value: object) -> str:
    """Render a value as it is written in YAML."""
    if isinstance(value, float) and value.is_integer():
        value = int(value)
    return f"`{value if isinstance(value, str) and value else json.dumps(value)}`"


def type_of(field: dict[str, Any]) -> str:
    """Name the type of a field, as in "list of strings, required"."""
    name = TYPES.get(field.get("type", ""), field.get("type", ""))
    if field.get("elements", "raw") != "raw":
        name += f" of {TYPES.get(field['elements'], field['elements'])}s".replace("ys", "ies")
    return str(name) + (", required" if field.get("required") else "")


def facts(field: dict[str, Any]) -> Iterator[str]:
    """Yield what the documentation says about a field besides its type and description."""
    if field.get("choices"):
        yield f"**Choices:** {', '.join(map(literal, field['choices']))}"
    for key, label in (("default", "Default"), ("sample", "Example")):
        if field.get(key) not in (None, "", [], {}):
            yield f"**{label}:** {literal(field[key])}"
    if field.get("aliases"):
        yield f"**Aliases:** {', '.join(map(literal, field['aliases']))}"
    if field.get("short_name"):
        yield f"**Short name in playbooks:** `{field['short_name']}`"
    if field.get("version_added"):
        yield f"*Added in {field['version_added']}.*"


def flatten(fields: Fields, prefix: str = "") -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield each field and the fields within it, with names such as `replicas[].host`."""
    for name, field in fields.items():
        yield prefix + name, field
        inner = field.get("contains") or field.get("suboptions") or {}
        # Ansible's format cannot express that the keys of the dictionary `masters` are names.
        step = "[]." if field.get("type") == "list" else ".NAME." if name == "masters" else "."
        yield from flatten(inner, prefix + name + step)


class Renderer(MDFormatter):
    """Writes Markdown that is also readable as plain text. The base class writes HTML tags, and escapes every dot.

    Args:
        base: The path from the page to docs/reference, with a final slash. With None, no links are written.
    """

    def __init__(self, base: str | None) -> None:
        self.base = base

    def text(self, description: str | list[str], separator: str = "\n\n") -> str:
        """Render a description. Raises ValueError if its markup is invalid."""
        return to_md(parse(paragraphs(description), Context(), errors="exception"), self, par_sep=separator)

    def fields(self, heading: str, fields: Fields) -> str:
        """Render a table of options, variables or return values."""
        return table((heading, "Description"), (self._row(name, field) for name, field in flatten(fields)))

    def link(self, kind: str, name: str) -> str:
        """Link to the page of a module, plugin, role or playbook."""
        return self._link(name, address_of(kind, name))

    def _row(self, name: str, field: dict[str, Any]) -> tuple[str, str]:
        lines = [self.text(field["description"], "<br>"), *facts(field)]
        if field.get("returned", "always") != "always":
            lines.append(f"**Returned:** {self.text(field['returned'])}")
        return f"`{name}`" + (f"<br>*{type_of(field)}*" if "type" in field else ""), "<br>".join(lines)

    def _link(self, code: str, target: str) -> str:
        return f"`{code}`" if self.base is None else f"[`{code}`]({self.base}{target})"

    def _plugin(self, code: str, plugin: dom.PluginIdentifier | None, anchor: str = "") -> str:
        if plugin is None or not plugin.fqcn.startswith(COLLECTION):
            return f"`{code}`"
        return self._link(code, address_of(plugin.type, plugin.fqcn.removeprefix(COLLECTION), anchor))

    def format_text(self, part: dom.TextPart) -> str:
        text = re.sub(r"([*<\[\\`])", r"\\\1", part.text)
        return re.sub(r"\bdocs/([\w/-]+\.md)", lambda path: self._link(path[0], f"../{path[1]}"), text)

    def format_bold(self, part: dom.BoldPart) -> str:
        return f"**{part.text}**"

    def format_italic(self, part: dom.ItalicPart) -> str:
        return f"*{part.text}*"

    def format_code(self, part: dom.CodePart) -> str:
        return f"`{part.text}`"

    def format_env_variable(self, part: dom.EnvVariablePart) -> str:
        return f"`{part.name}`"

    def format_option_value(self, part: dom.OptionValuePart) -> str:
        return literal(part.value)

    def format_module(self, part: dom.ModulePart, _url: str | None) -> str:
        return self._plugin(part.fqcn, dom.PluginIdentifier(part.fqcn, "module"))

    def format_plugin(self, part: dom.PluginPart, _url: str | None) -> str:
        return self._plugin(part.plugin.fqcn, part.plugin)

    def format_option_name(self, part: dom.OptionNamePart, _url: str | None) -> str:
        code = part.name if part.value is None else f"{part.name}={part.value}"
        is_of_switchover = part.plugin and part.plugin.fqcn.removeprefix(COLLECTION) in ("failover", "drain")
        if is_of_switchover and part.name in fragment("move")["options"]:
            return self._link(code, f"{SHARED_PAGES['move']}#{part.name}")
        return self._plugin(code, part.plugin)

    def format_return_value(self, part: dom.ReturnValuePart, _url: str | None) -> str:
        code = part.name if part.value is None else f"{part.name}={part.value}"
        return self._plugin(code, part.plugin, "#return-values")


TOP = Renderer("")
"""For the pages in docs/reference itself."""
NESTED = Renderer("../")
"""For the pages in its folders."""
