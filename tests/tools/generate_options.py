# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Writes the text that Ansible needs of the options of the connection and of the variables, from their one definition.

A file takes part by a line ``# BEGIN generated: NAME`` and a line ``# END generated``. The lines between them are replaced, at the same indentation.
"""

from __future__ import annotations

import json
import re
import textwrap
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path

from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.connection_options import OPTIONS, Option
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard import catalog

ROOT = Path(__file__).resolve().parents[2]
FILES = ("plugins/doc_fragments/connection.py", "playbooks/*.yml", "roles/*/meta/argument_specs.yml")
BLOCK = re.compile(r"^(( *)# BEGIN generated: ([^.\n]+).*\n)(?:.*\n)*?( *# END generated\n)", re.MULTILINE)
LICENCE = "".join(Path(__file__).read_text().splitlines(keepends=True)[:2])
WIDTH = 150
"""Leaves room for the indentation of a block within the 160 characters of a line."""


def _entry(name: str, paragraphs: list[str], rules: dict[str, object]) -> Iterator[str]:
    yield f"{name}:"
    yield "  description:"
    for paragraph in paragraphs:
        text = json.dumps(paragraph) if ": " in paragraph or " #" in paragraph else paragraph
        yield from textwrap.wrap(
            text,
            WIDTH,
            initial_indent="    - ",
            subsequent_indent="      ",
            break_long_words=False,
            break_on_hyphens=False,
        )
    for key, value in rules.items():
        yield f"  {key}: {value if key in ('type', 'elements') else json.dumps(value)}"


def _rules(option: Option, *keys: str) -> dict[str, object]:
    return {key: value for key, value in option.spec().items() if key in ("type", "elements", *keys)}


def _summary(option: Option) -> str:
    return option.summary + (" From {:g} to {:g}.".format(*option.limits) if option.limits else "")


def module_options() -> Iterator[str]:
    """The documentation of modules and plugins."""
    for name, option in OPTIONS.items():
        fallback = [f"If not set, the environment variable E({option.environment}) is used."] * bool(option.environment)
        yield from _entry(name, [_summary(option), *option.details, *fallback], _rules(option, "default"))


def plugin_environment() -> Iterator[str]:
    """The environment variables of the inventory plugin and the lookup."""
    for name, option in OPTIONS.items():
        if option.environment:
            yield from (f"{name}:", "  env:", f"    - name: {option.environment}")


def role_variables() -> Iterator[str]:
    """The specification of a role. It has no defaults, so that the module can read the environment."""
    for name, option in OPTIONS.items():
        paragraphs = [_summary(option).replace("O(", "O(redis_ha_"), *_if_left_out(option)]
        paragraphs += ["Keep it in Ansible Vault."] * option.is_secret
        yield from _entry(f"redis_ha_{name}", paragraphs, _rules(option, "no_log"))


def _if_left_out(option: Option) -> list[str]:
    sources = [f"the environment variable E({option.environment})"] * bool(option.environment)
    if option.default not in (None, {}):
        default = ",".join(option.default) if isinstance(option.default, list) else json.dumps(option.default)
        sources.append(f"V({default})")
    return [f"If omitted{' or empty' * option.can_be_empty}, {', then '.join(sources)}."] if sources else []


def playbook_variables(playbook: str) -> Iterator[str]:
    """The variables by which the hooks of a playbook read each option that has a short name."""
    for variable, short in catalog.short_names(playbook).items():
        yield f'{variable}: "{catalog.stand_in(variable)}" # -e {short}'


def role_defaults(role: str) -> str:
    """The file of defaults of a role."""
    lines = [LICENCE, "---", "# Generated. Edit meta/argument_specs.yml, and run make generate."]
    for name, value in catalog.role_defaults(role).items():
        line = f"{name}: {json.dumps(value)}"
        lines += (
            [line] if len(line) <= WIDTH else [f"{name}: >-", *(f"  {part}" for part in textwrap.wrap(value, WIDTH))]
        )
    return "\n".join(lines) + "\n"


BLOCKS: dict[str, Callable[[], Iterator[str]]] = {
    block.__name__.replace("_", " "): block for block in (module_options, plugin_environment, role_variables)
}


def _filled(path: Path, found: re.Match[str]) -> str:
    begin, indent, name, end = found.groups()
    lines = playbook_variables(path.stem) if name == "playbook variables" else BLOCKS[name]()
    return begin + "".join(f"{indent}{line}\n" for line in lines) + end


def generated() -> dict[Path, str]:
    """Each file that has generated lines, with the text that it should have."""
    texts = {path: path.read_text() for pattern in FILES for path in sorted(ROOT.glob(pattern))}
    blocks = {path: BLOCK.sub(partial(_filled, path), text) for path, text in texts.items() if BLOCK.search(text)}
    return {**blocks, **{ROOT / f"roles/{role}/defaults/main.yml": role_defaults(role) for role in catalog.ROLES}}


if __name__ == "__main__":
    for file, content in generated().items():
        file.parent.mkdir(exist_ok=True)
        file.write_text(content)
