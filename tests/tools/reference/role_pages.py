# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The texts on roles and playbooks, the page of shared variables, and the table in each role's README."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from ansible.module_utils.common.yaml import yaml_load
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.move_options import MOVE_OPTIONS
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard import catalog
from tools.reference.guides import guide_link
from tools.reference.homes import guests_of, page_of, title_of
from tools.reference.markdown import NESTED, TEMPLATES, TOP, Renderer, page, section, table
from tools.reference.sources import COLLECTION, RESULT, ROOT, Fields, entry_points, fragment, playbook, role_results

README_TABLE = re.compile(r"(<!-- BEGIN generated.*?-->\n).*?(<!-- END generated -->)", re.DOTALL)
CONNECTION = (
    "Set `redis_ha_sentinels`, and any passwords and TLS settings, with the "
    "[connection variables](../connection-options.md). The [shared variables](../variables.md) also apply."
)
PLAYBOOK_VARIABLES = {
    "status": [f"redis_ha_{it}" for it in ("master_name", "fail_on", "min_sentinels", "max_lag_bytes", "delegate_to")],
    "history": ["failover_history_file", "redis_ha_master_name"],
    "fleet": list(catalog.FLEET_PLAY_VARIABLES),
    "fleet_report": ["fleet_hosts", "report_title", "report_directory", "report_name", "report_formats"],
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
    names = guests_of(page_of("role", role), "playbook")
    return next((name for name in names if name == role or name in catalog.CHANGING), "")


def _inner_roles(role: str) -> str:
    inner = catalog.ROLES[role].runs
    return (
        f"The variables of the roles that it runs also apply, unless it sets them from its own: {_links('role', inner)}."
        if inner
        else ""
    )


def _switchover_variables(role: str) -> list[str]:
    return [f"{role}_{own}" for option, own in catalog.ROLES[role].move.items() if option != "not_after"]


def _role_sections(role: str) -> Iterator[str]:
    variables = _with_short_names(_own_variables(role), role)
    switchover = {name: variables.pop(name) for name in _switchover_variables(role)}
    connection = CONNECTION if "redis_ha_sentinels" in catalog.specs(role) else ""
    readme = (ROOT / f"roles/{role}/README.md").read_text()
    if main_playbook(role):
        yield playbook_text(main_playbook(role))
    yield section("Example", *re.findall(r"^```yaml\n.*?^```$", readme, re.MULTILINE | re.DOTALL))
    yield section("Variables", connection, _inner_roles(role), NESTED.fields("Variable", variables))
    yield section("Switchover settings", NESTED.fields("Variable", switchover))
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


def playbook_text(name: str) -> str:
    """Render the section on a playbook."""
    header = playbook(name)
    summary, *description = header.paragraphs
    role = next((it for it in catalog.ROLES if main_playbook(it) == name), "")
    variables = f"It takes [the variables of the role {role}](#variables)." if role else ""
    how = (
        "Pass variables with `-e`, under their [short or full names](../variables.md#short-names), or set them in the "
        "inventory under their full names."
    )
    if name == "status":
        how += " `sentinels`, passwords and TLS settings are [connection options](../connection-options.md)."
    return section(
        title_of("playbook", name),
        "" if role else f"`{COLLECTION}{name}`: {summary}",
        "\n".join(["```text", *header.commands, "```"]),
        *description,
        f"{variables} {how}".strip(),
        NESTED.fields("Variable", _playbook_variables(name)),
    )


def variables_page() -> str:
    """Render the page of the variables that several roles share."""
    variables = _with_short_names(_shared_variables())
    shared = {f"redis_ha_{name}": variables.pop(f"redis_ha_{name}") for name in catalog.COMMON_ROLE_OPTIONS}
    connection = (f"[`redis_ha_{name}`](connection-options.md#{name})" for name in fragment("connection")["options"])
    roles = (
        (TOP.link("role", it), ", ".join(f"`{name}`" for name in role_results(it))) for it in sorted(catalog.ROLES)
    )
    return page(
        "variables.md.in",
        "tests/tools/page_templates/variables.yml",
        connection=", ".join(connection),
        shared=TOP.fields("Variable", shared),
        other=TOP.fields("Variable", variables),
        roles=table(("Role", "Variables that it sets"), roles),
    )
