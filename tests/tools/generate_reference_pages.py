# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Write the pages that are made from tables of the source. `make generate` runs this program."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path

import yaml
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.connection_options import CONNECTION
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.registry import CHECKS
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.spec import CheckSpec
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.error_table import SECTIONS, Row, Section
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard import catalog

ROOT = Path(__file__).resolve().parents[2]
TEMPLATES = Path(__file__).with_name("page_templates")
ESCAPED_BAR = r"\|"
EXPLAINED_AT = {
    "fleet_hosts": "../guides/fleet.md#run-it",
    "fleet_serial": "../guides/fleet.md#run-it",
    "redis_ha_address": "../guides/inventory.md#names-of-hosts",
    "redis_ha_fail_on": "../guides/status.md#exit-status-for-monitoring",
    "redis_ha_other_variables": "../guides/maintenance-window.md#input-formats",
    "redis_ha_required_variables": "../guides/maintenance-window.md#failback",
}
"""The page for each variable that is no option of a role."""
SET_BY_PLAYBOOKS = {"redis_ha_playbook"}
DEPRECATED = {"failover_align"}


def table(head: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    """A table in Markdown."""
    lines = [f"| {' | '.join(cell.replace('|', ESCAPED_BAR) for cell in cells)} |" for cells in (head, *rows)]
    return "\n".join([lines[0], "|---" * len(head) + "|", *lines[1:]])


def page(name: str, source: str, **parts: str) -> str:
    """The template of a page, with its parts filled in."""
    note = f"<!-- `make generate` writes this page from {source} and {TEMPLATES.relative_to(ROOT)}/{name}. -->"
    return (TEMPLATES / name).read_text().format(note=note, **parts)


def _error_row(key: str, row: Row) -> tuple[str, str, str]:
    outcome = f" Outcome: `{row.outcome}`." if row.outcome else ""
    return f"`{row.code or key}`", row.meaning + outcome, row.advice


def _error_section(section: Section) -> str:
    outcome = f" (`{section.outcome}`)" if section.outcome else ""
    rows = map(_error_row, section.rows, section.rows.values())
    return f"## {section.title}{outcome}\n\n{table(('code', 'meaning', 'remedy'), rows)}"


def errors_page() -> str:
    sections = "\n\n".join(map(_error_section, SECTIONS))
    return page("errors.md.in", "plugins/module_utils/_model/error_table.py", sections=sections)


def _checks(chosen: Callable[[CheckSpec], object]) -> list[CheckSpec]:
    return sorted(filter(chosen, CHECKS.values()), key=lambda it: it.before or it.after)


def _check_names(chosen: Callable[[CheckSpec], object]) -> str:
    names = (re.sub(r"^takeover_\w+", "takeover_*", it.name) for it in _checks(chosen))
    return ", ".join(f"`{name}`" for name in dict.fromkeys(names))


def _check_table(chosen: Callable[[CheckSpec], object]) -> str:
    rows = ((f"`{it.name}`", ", ".join(it.statuses), it.text) for it in _checks(chosen))
    return table(("check", "may be", "what it checks"), rows)


def checks_page() -> str:
    return page(
        "checks.md.in",
        "each @CheckSpec in plugins/module_utils/_checks",
        required=_check_names(lambda it: it.required),
        waivable=_check_names(lambda it: it.waivable_in_move),
        disturbed=_check_names(lambda it: it.disturbed_by_failover),
        only_for_fence=_check_names(lambda it: it.only_for_fence),
        both=_check_table(lambda it: it.before and it.after),
        before=_check_table(lambda it: not it.after),
        after=_check_table(lambda it: not it.before),
    )


def _variable(name: str, prefix: str) -> str:
    """A variable, in bold if a playbook takes it without its prefix."""
    text = f"[`{name}`]({EXPLAINED_AT[name]})" if name in EXPLAINED_AT else f"`{name}`"
    short = catalog.short_names().get(name)
    if short is None:
        return text
    return f"**{text}**" if name == prefix + short else f"{text} (short: `{short}`)"


def _variables(names: Iterable[str], prefix: str = "redis_ha_") -> str:
    return ", ".join(_variable(name, prefix) + " (deprecated)" * (name in DEPRECATED) for name in sorted(names)) + "."


def _role_section(role: str) -> str:
    file = f"roles/{role}/meta/argument_specs.yml"
    entries = yaml.safe_load((ROOT / file).read_text())["argument_specs"].values()
    names = {name for entry in entries for name in entry["options"] if name.startswith(f"{role}_")}
    return f"## [{role}](../../roles/{role}/README.md)\n\n[Meanings](../{file}): {_variables(names, f'{role}_')}"


def variables_page() -> str:
    connection = {f"redis_ha_{name}" for name in CONNECTION}
    shared = {f"redis_ha_{name}" for name in catalog.COMMON_ROLE_OPTIONS}
    own = {f"{role}_{name}" for role in catalog.ROLES for name in catalog.own_specs(role)}
    return page(
        "variables.md.in",
        "roles/*/meta/argument_specs.yml",
        connection=_variables(connection),
        shared=_variables(shared),
        other=_variables(catalog.role_variables() - connection - shared - own - SET_BY_PLAYBOOKS),
        roles="\n\n".join(map(_role_section, sorted(catalog.ROLES))),
    )


PAGES = {
    "docs/reference/errors.md": errors_page,
    "docs/reference/checks.md": checks_page,
    "docs/reference/variables.md": variables_page,
}


if __name__ == "__main__":
    for path, text_of in PAGES.items():
        (ROOT / path).write_text(text_of())
