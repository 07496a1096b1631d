# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The texts on roles and playbooks, the page of shared variables, and the table in each role's README."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from typing import Any

from ansible.module_utils.common.yaml import yaml_load
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.move_options import MOVE_OPTIONS
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard import catalog
from tools.reference.guides import guide_link
from tools.reference.homes import playbooks_of, title_of
from tools.reference.markdown import NESTED, TEMPLATES, TOP, Renderer, blocks, page, section, table
from tools.reference.sources import COLLECTION, RESULT, ROOT, Fields, entry_points, playbook, role_results

README_TABLE = re.compile(r"(<!-- BEGIN generated.*?-->\n).*?(<!-- END generated -->)", re.DOTALL)
CONNECTION = "Set `redis_ha_sentinels`, passwords and TLS with the [connection variables](../connection-options.md)."
ROUTING = ("delegate_to", "run_once", "python_interpreter")
"""The shared variables that say where a role runs."""
OF_A_WINDOW = ("not_after", "confirm", "history_file", "report", "set_stats")
"""The variables that most roles which change something describe as `move_back` does."""
PLAYBOOK_VARIABLES = {
    "status": [f"redis_ha_{it}" for it in ("master_name", "fail_on", "min_sentinels", "max_lag_bytes", "delegate_to")],
    "history": ["failover_history_file", "redis_ha_master_name"],
    "fleet": list(catalog.FLEET_PLAY_VARIABLES),
    "fleet_report": ["fleet_hosts"],
}
"""The variables of playbooks that the tables of their roles do not cover."""


def _own_variables(role: str, entry: str = "main") -> Fields:
    options = entry_points(role)[entry]["options"]
    return {name: field for name, field in options.items() if name.startswith(f"{role}_")}


def _shared_variables() -> Fields:
    """Return the variables that belong to no single role, apart from those of the connection."""
    of_switchovers = {
        f"redis_ha_{name}": option.spec()
        | {"description": [option.summary, f"See O(redis_ha.sentinel.failover#module:{name})."]}
        for name, option in MOVE_OPTIONS.items()
        if option.is_shared
    }
    others = {"redis_ha_other_variables": catalog.specs("failover")["redis_ha_other_variables"]}
    return {**yaml_load((TEMPLATES / "variables.yml").read_text()), **of_switchovers, **others}


def _with_short_names(fields: Fields, role: str = "") -> Fields:
    """Add the names that the playbooks accept. A role's variable also gets that of the shared one behind it."""
    short = dict(catalog.short_names())
    if main_playbook(role):
        short |= {f"{role}_{option}": option for option in catalog.COMMON_PLAYBOOK_OPTIONS}
    return {name: {**field, "short_name": short.get(name)} for name, field in fields.items()}


def _links(kind: str, names: Iterable[str]) -> str:
    return ", ".join(NESTED.link(kind, name) for name in names)


def main_playbook(role: str) -> str:
    """Return the playbook that runs a role, or nothing if it has none."""
    names = playbooks_of(role)
    return next((name for name in names if name == role or name in catalog.CHANGING), "")


def _inner_roles(role: str) -> str:
    # The role rolling sets the variables of move_back from its own.
    inner = [name for name in catalog.ROLES[role].runs if name != "move_back"]
    return f"The variables of {_links('role', inner)} also apply." if inner else ""


def _window_field(role: str, option: str) -> dict[str, Any]:
    """Return the description of a variable with ROLE in place of the role's name; nothing if the role lacks it."""
    field = _own_variables(role).get(f"{role}_{option}", {})
    return field and {**field, "description": [it.replace(f"_{role})", "_ROLE)") for it in field["description"]]}


def _described_elsewhere(role: str) -> dict[str, dict[str, str]]:
    """Return the variables that a role has in common with others, in groups, each with the target of its link."""
    moves = {own: option for option, own in catalog.ROLES[role].move.items() if option != "not_after"}
    window = [it for it in OF_A_WINDOW if _window_field(role, it) == _window_field("move_back", it)]
    routing = [it for it in ROUTING if role != "report" and f"{role}_{it}" in _own_variables(role)]
    return {
        "The switchover": {f"{role}_{own}": f"switchover-options.md#{option}" for own, option in moves.items()},
        "The maintenance window": {f"{role}_{it}": "variables.md#the-maintenance-window" for it in window},
        "Where it runs": {f"{role}_{it}": "variables.md#shared" for it in routing},
    }


def _common_variables(groups: dict[str, dict[str, str]], variables: Fields) -> str:
    def link(name: str, target: str) -> str:
        short = variables[name]["short_name"]
        return f"[`{name}`](../{target})" + (f" (`{short}`)" if short else "")

    lines = [f"- {title}: {', '.join(map(link, them, them.values()))}" for title, them in groups.items() if them]
    has_short_names = any(variables[name]["short_name"] for them in groups.values() for name in them)
    lead = f"These are the same in other roles{'. Short names are in brackets' * has_short_names}:"
    return blocks(lead, "\n".join(lines)) if lines else ""


def _role_sections(role: str) -> Iterator[str]:
    variables = _with_short_names(_own_variables(role), role)
    groups = _described_elsewhere(role)
    own = {name: it for name, it in variables.items() if not any(name in them for them in groups.values())}
    connection = CONNECTION if "redis_ha_sentinels" in catalog.specs(role) else ""
    readme = (ROOT / f"roles/{role}/README.md").read_text()
    if main_playbook(role):
        yield playbook_text(main_playbook(role))
    yield section("Example", *re.findall(r"^```yaml\n.*?^```$", readme, re.MULTILINE | re.DOTALL))
    lead = f"{connection} {_inner_roles(role)}".strip()
    yield section("Variables", lead, NESTED.fields("Variable", own), _common_variables(groups, variables))
    yield section("Results", NESTED.fields("Variable", role_results(role)))
    for name, entry in entry_points(role).items():
        if name != "main":
            fields = NESTED.fields("Variable", _own_variables(role, name))
            yield section(f"With `tasks_from: {name}`", NESTED.text(entry["description"]), fields)


def role_text(role: str) -> str:
    """Render a role with the playbook that runs it. The two have the same variables."""
    main = entry_points(role)["main"]
    titles = {"": "", role: " and playbook"}
    name = main_playbook(role)
    return section(
        title_of("role", role) + titles.get(name, f" and {name} playbook"),
        f"`{COLLECTION}{role}`: {main['short_description']}.",
        NESTED.text([text for text in main["description"] if not RESULT.fullmatch(text)]),
        guide_link("role", role),
        *_role_sections(role),
        level=1,
    )


def _summaries(fields: Fields) -> Fields:
    return {name: {**field, "description": field["description"][:1]} for name, field in fields.items()}


def role_readme(role: str) -> str:
    """Return a role's README with a current table. The table has no links, because a release rewrites links."""
    variables = Renderer(None).fields("Variable", _summaries(_own_variables(role)))
    readme = (ROOT / f"roles/{role}/README.md").read_text()
    return README_TABLE.sub(lambda found: f"{found[1]}\n{variables}\n\n{found[2]}", readme)


def _playbook_variables(name: str) -> Fields:
    known = _shared_variables() | {key: it for role in catalog.ROLES for key, it in _own_variables(role).items()}
    known["failover_history_file"] = {"description": ["The file to read, on the controller."], "type": "path"}
    return _with_short_names({key: known[key] for key in PLAYBOOK_VARIABLES.get(name, ())})


def playbook_text(name: str, level: int = 2) -> str:
    """Render a playbook. With `level` 1 it begins a page, and with 2 it is a section of its role's page."""
    header = playbook(name)
    summary, *description = header.paragraphs
    is_of_role = any(main_playbook(it) == name for it in catalog.ROLES)
    return section(
        title_of("playbook", name),
        "" if is_of_role else f"`{COLLECTION}{name}`: {summary}",
        "\n".join(["```text", *header.commands, "```"]),
        *description,
        blocks(guide_link("playbook", name), CONNECTION) if level == 1 else "",
        NESTED.fields("Variable", _playbook_variables(name)),
        level=level,
    )


def variables_page() -> str:
    """Render the page of the variables that several roles share."""
    variables = _with_short_names(_shared_variables())
    shared = {f"redis_ha_{name}": variables.pop(f"redis_ha_{name}") for name in catalog.COMMON_ROLE_OPTIONS}
    moves = [name for name, option in MOVE_OPTIONS.items() if option.is_shared]
    shared = {name: it for name, it in shared.items() if name.removeprefix("redis_ha_") not in moves}
    variables = {name: it for name, it in variables.items() if name not in PLAYBOOK_VARIABLES["fleet"]}
    window = {f"ROLE_{it}": _window_field("move_back", it) for it in OF_A_WINDOW}
    roles = (
        (TOP.link("role", it), ", ".join(f"`{name}`" for name in role_results(it))) for it in sorted(catalog.ROLES)
    )
    return page(
        "variables.md.in",
        "tests/tools/page_templates/variables.yml",
        moves=", ".join(f"[`redis_ha_{name}`](switchover-options.md#{name})" for name in moves),
        window=TOP.fields("Variable", window),
        shared=TOP.fields("Variable", shared),
        other=TOP.fields("Variable", variables),
        roles=table(("Role", "Variables that it sets"), roles),
    )
