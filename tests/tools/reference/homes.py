# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Says on which page of docs/reference each module, plugin, role and playbook is described."""

from __future__ import annotations

from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard import catalog

PLUGINS_PAGE = "plugins.md"
GUESTS = {
    **{("playbook", name): f"roles/{it.roles[0]}.md" for name, it in catalog.PLAYBOOKS.items() if it.roles},
    ("playbook", "status"): "modules/status_info.md",
    ("module", "replace_host_info"): "roles/replace_host.md",
    ("module", "replication_marker"): "roles/postcheck.md",
    ("module", "watch_failover"): "roles/drill.md",
}
"""What has a section on another's page: a playbook stands with what it runs, and a role's step with that role."""


def has_own_page(kind: str, name: str) -> bool:
    """Whether the page is named after it. Otherwise it has a section there."""
    return kind in ("module", "role") and (kind, name) not in GUESTS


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


def guests_of(page: str, kind: str) -> list[str]:
    """Return the modules or the playbooks that have a section on a page."""
    return [name for (its_kind, name), home in GUESTS.items() if (its_kind, home) == (kind, page)]
