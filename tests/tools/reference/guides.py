# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Links each reference page to the guide that shows its subject in use."""

from __future__ import annotations

GUIDES = {
    "guides/switchover.md": ("modules/failover", "replication_marker"),
    "guides/maintenance-window.md": ("failover", "precheck", "postcheck", "report", "move_back"),
    "guides/drain.md": ("drain",),
    "guides/drill.md": ("drill", "watch_failover"),
    "guides/fleet.md": ("fleet",),
    "guides/inventory.md": ("sentinel", "master"),
    "guides/own-play.md": ("health_check", "wait_for_replicas", "wait_for_servers"),
    "guides/replace-host.md": ("replace_host", "replace_host_info", "cordon", "forget", "replica"),
    "guides/rolling-maintenance.md": ("rolling",),
    "guides/status.md": ("status", "status_info", "topology_info"),
    "runbooks/master-down.md": ("recover",),
}
"""Each guide with its subjects. The first match counts. A bare name matches a module, plugin or role."""


def guide_link(kind: str, name: str, base: str = "../") -> str:
    """Return a sentence with the link to the guide, if there is one. `base` leads from the page to docs/reference."""
    for guide, subjects in GUIDES.items():
        if f"{kind}s/{name}" in subjects or name in subjects:
            return f"See also [the {guide.partition('s/')[0]}]({base}../{guide})."
    return ""
