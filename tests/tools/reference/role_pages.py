# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The pages of roles and playbooks, the page of shared variables, and the table in each role's README."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from ansible.module_utils.common.yaml import yaml_load
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.move_options import MOVE_OPTIONS
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard import catalog
from tools.reference.guides import guide_link
from tools.reference.markdown import NESTED, TEMPLATES, TOP, Renderer, blocks, page, page_of, section, table
from tools.reference.sources import RESULT, ROOT, Fields, entry_points, fragment, playbook, role_results

README_TABLE = re.compile(r"(<!-- BEGIN generated.*?-->\n).*?(<!-- END generated -->)", re.DOTALL)
CONNECTION = (
    "Set `redis_ha_sentinels`, and any passwords and TLS settings, with the "
    "[connection variables](../connection-options.md). The [shared variables](../variables.md) also apply."
)
READ_ONLY_PLAYBOOKS = {
    "status": [f"redis_ha_{it}" for it in ("master_name", "fail_on", "min_sentinels", "max_lag_bytes", "delegate_to")],
    "history": ["failover_history_file", "redis_ha_master_name"],
    "fleet_report": ["fleet_hosts", "report_title", "report_directory", "report_name", "report_formats"],
}
"""The variables of the playbooks that do not run a whole role."""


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


def _with_short_names(fields: Fields, playbook_name: str = "") -> Fields:
    short = catalog.short_names(playbook_name)
    return {name: {**field, "short_name": short.get(name)} for name, field in fields.items()}


def _links(kind: str, names: Iterable[str], renderer: Renderer = NESTED) -> str:
    return ", ".join(renderer.link(kind, name) for name in names)


def _playbooks_of(role: str) -> list[str]:
    return [name for name, it in catalog.PLAYBOOKS.items() if name not in READ_ONLY_PLAYBOOKS and it.roles[0] == role]


def _inner_roles(role: str) -> str:
    inner = catalog.ROLES[role].runs
    return f"The variables of the roles that it runs also apply: {_links('role', inner)}." if inner else ""


def _switchover_variables(role: str) -> list[str]:
    return [f"{role}_{own}" for option, own in catalog.ROLES[role].move.items() if option != "not_after"]


def _role_sections(role: str) -> Iterator[str]:
    variables = _with_short_names(_own_variables(role))
    switchover = {name: variables.pop(name) for name in _switchover_variables(role)}
    connection = CONNECTION if "redis_ha_sentinels" in catalog.specs(role) else ""
    readme = (ROOT / f"roles/{role}/README.md").read_text()
    yield section("Example", *re.findall(r"^```yaml\n.*?^```$", readme, re.MULTILINE | re.DOTALL))
    yield section("Variables", connection, _inner_roles(role), NESTED.fields("Variable", variables))
    yield section("Switchover settings", NESTED.fields("Variable", switchover))
    yield section("Results", NESTED.fields("Variable", role_results(role)))
    for name, entry in entry_points(role).items():
        if name != "main":
            fields = NESTED.fields("Variable", _own_variables(role, name))
            yield section(f"With `tasks_from: {name}`", NESTED.text(entry["description"]), fields)


def role_page(role: str) -> str:
    """Render the page of a role."""
    main = entry_points(role)["main"]
    playbooks = _links("playbook", _playbooks_of(role))
    body = blocks(
        NESTED.text([text for text in main["description"] if not RESULT.fullmatch(text)]),
        playbooks and f"To run it without writing a play, use the playbook {playbooks}.",
        guide_link(page_of("role", role)),
        *_role_sections(role),
    )
    source = f"roles/{role}/meta/argument_specs.yml, the role's README"
    return page("entry.md.in", source, name=role, kind="role", summary=main["short_description"], body=body)


def _summaries(fields: Fields) -> Fields:
    return {name: {**field, "description": field["description"][:1]} for name, field in fields.items()}


def role_readme(role: str) -> str:
    """Return a role's README with a current table. The table has no links, because a release rewrites links."""
    variables = Renderer(None).fields("Variable", _summaries(_own_variables(role)))
    readme = (ROOT / f"roles/{role}/README.md").read_text()
    return README_TABLE.sub(lambda found: f"{found[1]}\n{variables}\n\n{found[2]}", readme)


def _under_shared_names(role: str) -> Fields:
    """Summarize a role's variables, each under its `redis_ha_` name if it has one."""
    fields = {}
    for name, field in _own_variables(role).items():
        option = name.removeprefix(f"{role}_")
        key = f"redis_ha_{option}" if option in catalog.COMMON_ROLE_OPTIONS else name
        summary, *details = field["description"]
        limits = [text for text in details if text.startswith(f"C({key})")]
        fields[key] = {**field, "description": [summary.replace(f" Defaults to C({key}).", ""), *limits]}
    return fields


def _playbook_variables(name: str) -> Iterator[str]:
    known = _shared_variables() | {key: it for role in catalog.ROLES for key, it in _own_variables(role).items()}
    if name in READ_ONLY_PLAYBOOKS:
        known["failover_history_file"] = {"description": ["The file to read, on the controller."], "type": "path"}
        fields = {key: known[key] for key in READ_ONLY_PLAYBOOKS[name]}
    else:
        role = catalog.PLAYBOOKS[name].roles[0]
        fields = {key: known[key] for key in catalog.FLEET_PLAY_VARIABLES if name == "fleet"}
        fields |= _under_shared_names(role)
        yield f"The playbook runs the role {NESTED.link('role', role)}, whose page has more on each variable."
        yield _inner_roles(role)
    short = catalog.short_names(name)
    for key in short.keys() & fields.keys():
        fields[key] = {**fields[key], "description": [*fields[key]["description"], f"B(Full name:) C({key})"]}
    yield NESTED.fields("Variable", {short.get(key, key): field for key, field in fields.items()})


def playbook_page(name: str) -> str:
    """Render the page of a playbook."""
    header = playbook(name)
    summary, *description = header.paragraphs
    how = "Pass these with `-e`, or set them in the inventory under their [full names](../variables.md#short-names)."
    if name not in ("history", "fleet_report"):
        how += " `sentinels`, passwords and TLS settings are [connection options](../connection-options.md)."
    body = blocks(
        *description,
        guide_link(page_of("playbook", name)),
        section("Usage", "\n".join(["```text", *header.commands, "```"])),
        section("Variables", how, *_playbook_variables(name)),
    )
    source = f"the comment at the top of playbooks/{name}.yml, the roles' argument specs"
    return page("entry.md.in", source, name=name, kind="playbook", summary=summary.rstrip("."), body=body)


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
