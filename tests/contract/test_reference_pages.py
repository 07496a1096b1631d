# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The generated reference is current, and describes every public option, return value and variable."""

from __future__ import annotations

import re

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._common.variables import (
    ARTIFACTS,
    INVENTORY_VARIABLES,
    ROLE_RESULTS,
)
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard import catalog
from tools.generate_reference_pages import PAGES
from tools.reference.homes import page_of, title_of
from tools.reference.markdown import NESTED, SHARED_PAGES, flatten
from tools.reference.plugin_pages import plugin_text
from tools.reference.role_pages import main_playbook, playbook_text, role_text
from tools.reference.sources import COLLECTION, ROOT, Plugin, paragraphs, playbook, plugins

from lab.runners.modules import public_module_names

REFERENCE = ROOT / "docs/reference"


def described_in(text: str) -> set[str]:
    """Return the names whose table row or section starts with a description, and not just with a default."""
    rows = re.findall(r"^\| `([^`]+)`[^|]*\| (?!<br>|\*\*\w+:)[^|\s]", text, re.MULTILINE)
    return {*rows, *re.findall(r"^## `(\w+)`\n\n[^-\s]", text, re.MULTILINE)}


def linked_in(text: str) -> set[str]:
    """Return the variables that a page lists with a link to the shared option or variable that describes them."""
    links = re.findall(r"\[`(\w+)`\]\((?:\.\./)?(switchover-options\.md|variables\.md)#", text)
    shared = {page: [re.sub("^(ROLE|redis_ha)_", "", it) for it in described(page)] for _name, page in links}
    return {name for name, page in links if any(name.endswith(f"_{option}") for option in shared[page])}


def short_names_in(text: str) -> set[str]:
    return set(re.findall(r"(?:\*\*Short name in playbooks:\*\* |\) \()`(\w+)`", text))


def described(*pages: str) -> set[str]:
    return {name for page in pages for name in described_in((REFERENCE / page).read_text())}


@pytest.mark.parametrize("path", PAGES)
def test_generated_reference_page_is_up_to_date(path: str) -> None:
    is_current = (ROOT / path).read_text() == PAGES[path]()
    assert is_current, f"{path} is stale: run `make generate`"


def test_each_public_module_role_playbook_and_plugin_has_one_heading() -> None:
    public = [
        *(("module", name) for name in public_module_names()),
        *(("role", path.name) for path in ROOT.glob("roles/*") if path.name != "window"),
        *(("playbook", path.stem) for path in ROOT.glob("playbooks/*.yml")),
        *((it.kind, it.name) for it in plugins() if it.kind != "module"),
    ]
    heading = r"^##? (\w+ (?:module|role|playbook|inventory plugin|lookup|filter))(?: and .*)?$"
    found = [
        (title, str(path.relative_to(REFERENCE)))
        for path in [*REFERENCE.glob("*/*.md"), REFERENCE / "plugins.md"]
        for title in re.findall(heading, path.read_text(), re.MULTILINE)
    ]
    assert sorted(found) == sorted((title_of(*it), page_of(*it)) for it in public)


def test_each_public_module_has_a_page_of_its_own() -> None:
    assert {path.stem for path in REFERENCE.glob("modules/*.md")} == set(public_module_names())


@pytest.mark.parametrize("plugin", plugins(), ids=lambda it: it.name)
def test_every_option_and_return_value_is_described(plugin: Plugin) -> None:
    extended = plugin.doc.get("extends_documentation_fragment", ())
    shared = (page for name, page in SHARED_PAGES.items() if COLLECTION + name in extended)
    shared = ("README.md", *shared) if plugin.kind == "module" else shared
    fields = [*flatten(plugin.doc["options"]), *flatten(plugin.returns)]
    assert [name for name, field in fields if not "".join(paragraphs(field["description"])).strip()] == []
    assert dict(fields).keys() - described_in(plugin_text(plugin, 1)) - described(*shared) == set()


def test_every_variable_is_described() -> None:
    pages = ["variables.md", *(page_of("role", role) for role in catalog.ROLES)]
    found = described(*pages).union(*(linked_in((REFERENCE / page).read_text()) for page in pages))
    found |= {f"redis_ha_{name}" for name in described("connection-options.md")}
    # Only the playbooks themselves set redis_ha_playbook.
    assert (catalog.role_variables() | ROLE_RESULTS) - found == {"redis_ha_playbook"}


def test_reference_mentions_every_awx_artifact_and_inventory_variable() -> None:
    named = {name for path in PAGES for name in re.findall(r"`(\w+)`", (ROOT / path).read_text())}
    assert (ARTIFACTS | INVENTORY_VARIABLES) - named == set()


def test_every_unprefixed_playbook_variable_is_described() -> None:
    found = described("connection-options.md")
    for name in catalog.PLAYBOOKS:
        found |= short_names_in((REFERENCE / page_of("playbook", name)).read_text())
    assert set(catalog.short_names().values()) - found == set()


@pytest.mark.parametrize("role", catalog.ROLES)
def test_the_readme_of_a_role_describes_its_variables(role: str) -> None:
    readme = (ROOT / f"roles/{role}/README.md").read_text()
    assert described_in(readme) == {f"{role}_{name}" for name in catalog.own_specs(role)}


@pytest.mark.parametrize("name", catalog.PLAYBOOKS)
def test_playbook_page_lists_only_accepted_variables(name: str) -> None:
    header = playbook(name)
    assert header.paragraphs[1:]
    assert {command.split()[1] for command in header.commands} == {COLLECTION + name}
    text = next((role_text(role) for role in catalog.ROLES if main_playbook(role) == name), playbook_text(name))
    variables = re.sub(r"^## (Results|With `tasks_from).*", "", text, flags=re.MULTILINE | re.DOTALL)
    shown = described_in(variables) | linked_in(variables) | short_names_in(variables)
    shown |= set(re.findall(r"-e (\w+)=", " ".join(header.commands)))
    accepted = catalog.followed(name) or {*catalog.role_variables(), *catalog.short_names(name).values()}
    assert shown - accepted == set()


def test_description_check_detects_option_without_description() -> None:
    fields = {
        "good": {"description": "Text.", "type": "str"},
        "empty": {"description": ""},
        "only_default": {"description": "", "default": "x"},
    }
    assert described_in(NESTED.fields("Option", fields)) == {"good"}


@pytest.mark.parametrize(
    ("markup", "markdown"),
    [
        ("Set O(tls=true), not <b> or *.", r"Set `tls=true`, not \<b> or \*."),
        ("M(redis_ha.sentinel.drain)", "[`redis_ha.sentinel.drain`](../modules/drain.md)"),
        ("M(ansible.builtin.set_stats)", "`ansible.builtin.set_stats`"),
        ("O(redis_ha.sentinel.failover#module:timeout)", "[`timeout`](../switchover-options.md#timeout)"),
        ("O(redis_ha.sentinel.recover#module:timeout)", "[`timeout`](../modules/recover.md)"),
    ],
)
def test_ansible_doc_markup_is_converted_to_markdown(markup: str, markdown: str) -> None:
    assert NESTED.text(markup) == markdown
