# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Writes the text that Ansible needs of the options of the connection, of those of a move, and of the variables, from their one definition.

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
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.move_options import MOVE_OPTIONS, MoveOption
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard import catalog

ROOT = Path(__file__).resolve().parents[2]
FILES = ("plugins/doc_fragments/*.py", "playbooks/*.yml", "roles/*/meta/argument_specs.yml", "roles/*/tasks/*.yml")
BLOCK = re.compile(r"^(( *)# BEGIN generated: ([^.\n]+).*\n)(?:.*\n)*?( *# END generated\n)", re.MULTILINE)
LICENCE = "".join(Path(__file__).read_text().splitlines(keepends=True)[:2])
WIDTH = 114
"""Leaves room for the indentation of a block within the 120 characters of a line."""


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
    wanted = ("type", "elements", "version_added", *keys)
    return {key: value for key, value in _documented_rules(option).items() if key in wanted}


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


def _documented_rules(option: Option | MoveOption) -> dict[str, object]:
    return option.spec() | ({"version_added": option.version_added} if option.version_added else {})


def move_options() -> Iterator[str]:
    """The documentation of the modules that move masters."""
    for name, option in MOVE_OPTIONS.items():
        yield from _entry(name, [option.summary, *option.details], _documented_rules(option))


def move_variables(role: str) -> Iterator[str]:
    """The options of a move in the specification of a role. Each role says by itself what its ``not_after`` ends."""
    for name, own_name in catalog.ROLES[role].move.items():
        if name == "not_after":
            continue
        option = MOVE_OPTIONS[name]
        rules = {key: value for key, value in _documented_rules(option).items() if value != []}
        notes = ["Accepts a comma-separated string."] * (option.type == "list")
        if option.type == "int" and option.default is None:
            rules["default"] = 0
            notes.append("V(0) means not set.")
        if option.is_shared:
            notes.append(f"{'Adds' if name == 'waivers' else 'Defaults'} to C(redis_ha_{name}).")
        notes.append(f"See O(redis_ha.sentinel.failover#module:{name}).")
        yield from _entry(f"{role}_{own_name}", [option.summary, " ".join(notes)], rules)


def move_back_variables() -> Iterator[str]:
    """The variables by which the role ``rolling`` passes the options of its moves to the role ``move_back``."""
    for name, own_name in catalog.ROLES["rolling"].move.items():
        yield f'move_back_{name}: "{{{{ __rolling_options.{own_name} }}}}"'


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
    block.__name__.replace("_", " "): block
    for block in (module_options, plugin_environment, role_variables, move_options, move_back_variables)
}


def _filled(path: Path, found: re.Match[str]) -> str:
    begin, indent, name, end = found.groups()
    of_this_file = {
        "playbook variables": partial(playbook_variables, path.stem),
        "move variables": partial(move_variables, path.parents[1].name),
    }
    lines = {**BLOCKS, **of_this_file}[name]()
    return begin + "".join(f"{indent}{line}\n" for line in lines) + end


def _files_with_blocks() -> dict[Path, str]:
    texts = {path: path.read_text() for pattern in FILES for path in sorted(ROOT.glob(pattern))}
    return {path: BLOCK.sub(partial(_filled, path), text) for path, text in texts.items() if BLOCK.search(text)}


def _files_of_defaults() -> dict[Path, str]:
    return {ROOT / f"roles/{role}/defaults/main.yml": role_defaults(role) for role in catalog.ROLES}


def generated() -> dict[Path, str]:
    """Each file that has generated lines, with the text that it should have."""
    return {**_files_with_blocks(), **_files_of_defaults()}


if __name__ == "__main__":
    # The defaults are read from the specifications, so those are written first.
    for files in (_files_with_blocks, _files_of_defaults):
        for file, content in files().items():
            file.parent.mkdir(exist_ok=True)
            file.write_text(content)
