# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Links each reference page to the guide that shows its subject in use."""

from __future__ import annotations

GUIDES = {
    "guides/switchover.md": ("modules/failover",),
    "guides/maintenance-window.md": ("failover", "precheck", "postcheck", "report", "history", "move_back"),
    "guides/drain.md": ("drain",),
    "guides/drill.md": ("drill", "watch_failover"),
    "guides/fleet.md": ("fleet", "fleet_report"),
    "guides/inventory.md": ("sentinel", "master"),
    "guides/own-play.md": ("health_check", "wait_for_replicas", "wait_for_servers", "replication_marker"),
    "guides/replace-host.md": ("replace_host", "replace_host_info", "cordon", "forget", "replica"),
    "guides/rolling-maintenance.md": ("rolling", "rolling_maintenance"),
    "guides/status.md": ("status", "status_info", "topology_info"),
    "runbooks/master-down.md": ("recover",),
}
"""Each guide with its subjects. The first match counts. A bare name matches a module, plugin, role or playbook."""


def guide_link(page: str) -> str:
    """Return a sentence with the link for a page such as `roles/drain.md`, or nothing if it has no guide."""
    subject = page.removesuffix(".md")
    for guide, subjects in GUIDES.items():
        if subject in subjects or subject.partition("/")[2] in subjects:
            return f"For step-by-step instructions, see [the {guide.partition('s/')[0]}](../../{guide})."
    return ""
