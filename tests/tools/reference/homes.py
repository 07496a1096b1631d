# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Says on which page of docs/reference each module, plugin, role and playbook is described."""

from __future__ import annotations

from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard import catalog

PLUGINS_PAGE = "plugins.md"
GUESTS = {("playbook", name): f"roles/{it.roles[0]}.md" for name, it in catalog.PLAYBOOKS.items() if it.roles}
"""What has a section on another's page: a playbook stands with the role that it runs."""


def has_own_page(kind: str, name: str) -> bool:
    """Whether the page is named after it. Otherwise it has a section there."""
    return kind in ("module", "role", "playbook") and (kind, name) not in GUESTS


def page_of(kind: str, name: str) -> str:
    """Return the path of a page, relative to docs/reference."""
    return f"{kind}s/{name}.md" if has_own_page(kind, name) else GUESTS.get((kind, name), PLUGINS_PAGE)


def title_of(kind: str, name: str) -> str:
    """Return the heading of its page or section."""
    return f"{name} inventory plugin" if kind == "inventory" else f"{name} {kind}"


def address_of(kind: str, name: str, part: str = "") -> str:
    """Return the target of a link. `part` is the anchor of a part, which is unique only on a page of its own."""
    anchor = part if has_own_page(kind, name) else "#" + title_of(kind, name).replace(" ", "-")
    return page_of(kind, name) + anchor


def playbooks_of(role: str) -> list[str]:
    """Return the playbooks that have a section on a role's page."""
    return [name for (_kind, name), home in GUESTS.items() if home == page_of("role", role)]
