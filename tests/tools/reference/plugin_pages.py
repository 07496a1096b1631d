# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The pages of modules and other plugins, and of the options that they share."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard import catalog
from tools.reference.guides import guide_link
from tools.reference.markdown import NESTED, SHARED_PAGES, TOP, blocks, facts, page, page_of, section, table, type_of
from tools.reference.sources import COLLECTION, Plugin, fragment, paragraphs

ANSIBLE = "https://docs.ansible.com/projects/ansible/latest/"
ANSIBLE_FRAGMENTS = {
    "ansible.builtin.constructed": "Ansible's options for [building your own groups and variables]"
    f"({ANSIBLE}collections/ansible/builtin/constructed_inventory.html), such as `compose` and `keyed_groups`",
    "ansible.builtin.inventory_cache": "Ansible's options for [caching an inventory]"
    f"({ANSIBLE}plugins/cache.html), such as `cache` and `cache_timeout`",
}
ATTRIBUTES = {
    "check_mode": "Check mode (`--check`)",
    "diff_mode": "Diff mode (`--diff`)",
    "idempotent": "Idempotent",
    "action": "Action plugin",
    "action_group": "`module_defaults`",
}
SUPPORT = {"full": "yes", "partial": "partly", "none": "no"}


def _options(plugin: Plugin) -> Iterator[str]:
    extended = plugin.doc.get("extends_documentation_fragment", ())
    own = dict(sorted(plugin.doc["options"].items(), key=lambda item: not item[1].get("required")))
    others = []
    for name, target in SHARED_PAGES.items():
        if COLLECTION + name in extended:
            shared = fragment(name)["options"]
            # An option that the plugin describes in its own words stays on its page.
            own = {key: it for key, it in own.items() if it["description"] != shared.get(key, {}).get("description")}
            links = ", ".join(f"[`{option}`](../{target}#{option})" for option in shared)
            others.append(f"the [{target.removesuffix('.md').replace('-', ' ')}](../{target}): {links}")
    others += [ANSIBLE_FRAGMENTS[name] for name in extended if not name.startswith(COLLECTION)]
    yield NESTED.fields("Option", own)
    yield from (f"It also takes {other}." for other in others)


def _features(plugin: Plugin) -> Iterator[tuple[str, str, str]]:
    for name, attribute in sorted(plugin.doc.get("attributes", {}).items()):
        general = [] if attribute["support"] != "full" else paragraphs(attribute["description"])
        details = NESTED.text([*general, *paragraphs(attribute.get("details", []))], " ")
        yield ATTRIBUTES.get(name, f"`{name}`"), SUPPORT.get(attribute["support"], attribute["support"]), details


def _see_also(plugin: Plugin) -> Iterator[str]:
    for it in plugin.doc.get("seealso", ()):
        link = f"M({it['module']})" if "module" in it else f"P({it['plugin']}#{it['plugin_type']})"
        yield link + (f": {it['description']}" if "description" in it else "")


def _bullets(items: list[str]) -> str:
    return "\n".join(f"- {NESTED.text(item)}" for item in items)


def plugin_page(plugin: Plugin) -> str:
    """Render the page of a module or another plugin."""
    body = blocks(
        NESTED.text(plugin.doc["description"]),
        guide_link(page_of(plugin.kind, plugin.name)),
        section("Options", *_options(plugin)),
        section("Examples", f"```yaml\n{plugin.examples}\n```"),
        section("Ansible features", table(("Feature", "Supported", "Details"), _features(plugin))),
        section("Requirements", _bullets(plugin.doc.get("requirements", []))),
        section("Notes", _bullets(plugin.doc.get("notes", []))),
        section("Return values", NESTED.fields("Key", plugin.returns)),
        section("See also", _bullets(list(_see_also(plugin)))),
    )
    kind = "inventory plugin" if plugin.kind == "inventory" else plugin.kind
    summary = plugin.doc["short_description"]
    return page("entry.md.in", plugin.source, name=plugin.name, kind=kind, summary=summary, body=body)


def _shared_options(name: str) -> Iterator[str]:
    for option, field in fragment(name)["options"].items():
        found = [f"**Type:** {type_of(field)}", *facts(field)]
        if f"redis_ha_{option}" in catalog.role_variables():
            found.append(f"**Variable:** `redis_ha_{option}`")
        yield section(f"`{option}`", TOP.text(field["description"]), "\n".join(f"- {fact}" for fact in found))


def shared_options_page(name: str) -> str:
    """Render the page of the options in the doc fragment `connection` or `move`."""
    source = f"{name}_options.py in plugins/module_utils"
    return page(f"{SHARED_PAGES[name]}.in", source, options=blocks(*_shared_options(name)))
