# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The pages of modules and other plugins, and of the options that they share."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard import catalog
from tools.reference.guides import guide_link
from tools.reference.homes import PLUGINS_PAGE, page_of, title_of
from tools.reference.markdown import NESTED, SHARED_PAGES, TOP, Renderer, blocks, facts, page, section, table, type_of
from tools.reference.sources import COLLECTION, Fields, Plugin, fragment, paragraphs, plugins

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
}
ATTRIBUTE_FRAGMENTS = ("attributes", "attributes.idempotent", "attributes.no_async")
SHARED_SECTION = "README.md#what-all-modules-share"
SUPPORT = {"full": "yes", "partial": "partly", "none": "no"}


def _options(plugin: Plugin, renderer: Renderer) -> Iterator[str]:
    extended = plugin.doc.get("extends_documentation_fragment", ())
    own = dict(sorted(plugin.doc["options"].items(), key=lambda item: not item[1].get("required")))
    others = []
    for name in (name for name in (*SHARED_PAGES, "brief") if COLLECTION + name in extended):
        shared = fragment(name)["options"]
        # An option that the plugin describes in its own words stays on its page.
        own = {key: it for key, it in own.items() if it["description"] != shared.get(key, {}).get("description")}
        target = SHARED_PAGES.get(name, SHARED_SECTION)
        title = target.removesuffix(".md").replace("-", " ")
        others.append(f"{f'the [{title}]' if name in SHARED_PAGES else f'[`{name}`]'}({renderer.base}{target})")
    yield renderer.fields("Option", own)
    yield f"It also takes {' and '.join(others)}." if others else ""
    yield from (f"It takes {ANSIBLE_FRAGMENTS[name]}." for name in extended if not name.startswith(COLLECTION))


def _features(plugin: Plugin, renderer: Renderer) -> Iterator[tuple[str, str, str]]:
    usual = {str(it["description"]) for part in ATTRIBUTE_FRAGMENTS for it in fragment(part)["attributes"].values()}
    for name, attribute in sorted(plugin.doc.get("attributes", {}).items()):
        is_news = attribute["support"] == "full" and str(attribute["description"]) not in usual
        general = paragraphs(attribute["description"]) if is_news else []
        details = renderer.text([*general, *paragraphs(attribute.get("details", []))], " ")
        if name != "action_group":
            yield ATTRIBUTES.get(name, f"`{name}`"), SUPPORT.get(attribute["support"], attribute["support"]), details


def _own(plugin: Plugin, key: str) -> list[str]:
    """Return a plugin's notes or requirements, without those that the index has for all."""
    return [it for it in plugin.doc.get(key, ()) if it not in fragment("connection")[key]]


def _shared_returns() -> Fields:
    returns = next(it for it in plugins() if it.name == "cordon").returns
    return {name: returns[name] for name in ("remedy", "remedy_commands")}


def shared_by_modules() -> str:
    """Render what the pages of the modules leave out, because it holds for all."""
    connection = fragment("connection")
    group = fragment("connection.action_group")["attributes"]["action_group"]["description"]
    return blocks(
        f"They need {TOP.text(connection['requirements'], ', and ')}.",
        _bullets([*connection["notes"], group.replace("this module and the others", "all modules")], TOP),
        TOP.fields("Option", fragment("brief")["options"]),
        TOP.fields("Return value", _shared_returns()),
    )


def _see_also(plugin: Plugin) -> Iterator[str]:
    for it in plugin.doc.get("seealso", ()):
        link = f"M({it['module']})" if "module" in it else f"P({it['plugin']}#{it['plugin_type']})"
        yield link + (f": {it['description']}" if "description" in it else "")


def _bullets(items: list[str], renderer: Renderer) -> str:
    return "\n".join(f"- {renderer.text(item)}" for item in items)


def plugin_text(plugin: Plugin, level: int) -> str:
    """Render a module or another plugin. With `level` 1 it begins a page, and with 2 it is a section of one."""
    renderer = TOP if page_of(plugin.kind, plugin.name) == PLUGINS_PAGE else NESTED
    shared = {key: it["description"] for key, it in _shared_returns().items()}
    returns = {key: it for key, it in plugin.returns.items() if it["description"] != shared.get(key)}
    parts = {
        "Options": blocks(*_options(plugin, renderer)),
        "Examples": f"```yaml\n{plugin.examples}\n```",
        "Ansible features": table(("Feature", "Supported", "Details"), _features(plugin, renderer)),
        "Requirements": _bullets(_own(plugin, "requirements"), renderer),
        "Notes": _bullets(_own(plugin, "notes"), renderer),
        "Return values": renderer.fields("Key", returns),
        "See also": _bullets(list(_see_also(plugin)), renderer),
    }
    return section(
        title_of(plugin.kind, plugin.name),
        f"`{COLLECTION}{plugin.name}`: {plugin.doc['short_description']}.",
        renderer.text(plugin.doc["description"]),
        guide_link(plugin.kind, plugin.name, renderer.base or ""),
        *(section(heading, text, level=level + 1) for heading, text in parts.items()),
        level=level,
    )


def plugins_page() -> str:
    """Render the page of the plugins that are no modules."""
    texts = (plugin_text(it, 2) for it in plugins() if it.kind != "module")
    return page(f"{PLUGINS_PAGE}.in", "the documentation in plugins/inventory, lookup and filter", body=blocks(*texts))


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
