# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Write the generated pages of docs/reference, and the tables in the roles' READMEs."""

from __future__ import annotations

import re
from collections.abc import Callable
from functools import partial

from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.registry import CHECKS
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.spec import CheckSpec
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.error_table import SECTIONS, Row, Section
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard import catalog
from tools.reference.homes import PLUGINS_PAGE, has_own_page, page_of, playbooks_of
from tools.reference.markdown import SHARED_PAGES, TOP, blocks, page, table
from tools.reference.plugin_pages import plugin_text, plugins_page, shared_by_modules, shared_options_page
from tools.reference.role_pages import main_playbook, playbook_text, role_readme, role_text, variables_page
from tools.reference.sources import ROOT, entry_points, plugins


def _error_row(key: str, row: Row) -> tuple[str, str, str]:
    outcome = f" Outcome: `{row.outcome}`." if row.outcome else ""
    return f"`{row.code or key}`", row.meaning + outcome, f"{row.advice} {row.rare}".strip()


def _error_section(section: Section) -> str:
    outcome = f" (`{section.outcome}`)" if section.outcome else ""
    rows = map(_error_row, section.rows, section.rows.values())
    return f"## {section.title}{outcome}\n\n{table(('Code', 'Meaning', 'What to do'), rows)}"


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
    return table(("Check", "Severity", "What it checks"), rows)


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


def index_page() -> str:
    roles = ((TOP.link("role", it), entry_points(it)["main"]["short_description"]) for it in sorted(catalog.ROLES))
    rows = [(TOP.link(it.kind, it.name), it.kind, it.doc["short_description"]) for it in plugins()]
    return page(
        "README.md.in",
        "the short descriptions in the source",
        roles=table(("Role", "Purpose"), roles),
        modules=table(("Module", "Purpose"), ((link, text) for link, kind, text in rows if kind == "module")),
        plugins=table(("Plugin", "Type", "Purpose"), (row for row in rows if row[1] != "module")),
        shared=shared_by_modules(),
    )


def entry_page(kind: str, name: str) -> str:
    """Render the page of a module, of a playbook without a role, or of a role with its playbooks."""
    if kind == "module":
        (module,) = (it for it in plugins() if (it.kind, it.name) == (kind, name))
        return page("entry.md.in", module.source, body=plugin_text(module, 1))
    if kind == "playbook":
        return page("entry.md.in", f"playbooks/{name}.yml", body=playbook_text(name, 1))
    playbooks = playbooks_of(name)
    sources = [f"roles/{name}/meta/argument_specs.yml", f"roles/{name}/README.md"]
    sources += [f"playbooks/{it}.yml" for it in playbooks]
    further = (playbook_text(it) for it in playbooks if it != main_playbook(name))
    return page("entry.md.in", ", ".join(sources), body=blocks(role_text(name), *further))


ENTRIES = [*((it.kind, it.name) for it in plugins()), *(("role", it) for it in catalog.ROLES)]
ENTRIES += [("playbook", it) for it in catalog.PLAYBOOKS]
REFERENCE: dict[str, Callable[[], str]] = {
    "README.md": index_page,
    "errors.md": errors_page,
    "checks.md": checks_page,
    "variables.md": variables_page,
    **{path: partial(shared_options_page, name) for name, path in SHARED_PAGES.items()},
    PLUGINS_PAGE: plugins_page,
    **{page_of(*it): partial(entry_page, *it) for it in ENTRIES if has_own_page(*it)},
}
PAGES: dict[str, Callable[[], str]] = {
    **{f"docs/reference/{path}": render for path, render in REFERENCE.items()},
    **{f"roles/{it}/README.md": partial(role_readme, it) for it in catalog.ROLES},
}
"""The path of each generated page, and the function that renders it."""


if __name__ == "__main__":
    for path, render in PAGES.items():
        (ROOT / path).parent.mkdir(exist_ok=True)
        (ROOT / path).write_text(render())
