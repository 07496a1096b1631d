# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A name in the user's task file means the user's file, although Ansible also looks for it in the collection."""

from __future__ import annotations

from pathlib import Path

from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard import catalog

ROOT = Path(__file__).resolve().parents[2]
WITH_HOOKS = {role for role in catalog.ROLES if any(name.endswith("_tasks") for name in catalog.own_specs(role))}
AROUND_A_HOOK = {"fleet", "window"}
"""The roles whose files lead to a role with hooks. Ansible searches the folders of all including files."""
ENTRY_POINTS = {
    # Ansible looks in this role only after the folders of the user's task files.
    "roles/window/tasks/approve.yml",
    "roles/window/tasks/close.yml",
}


def test_private_files_that_ansible_searches_for_a_hook_have_the_prefix() -> None:
    assert {"failover", "replace_host", "rolling"} <= WITH_HOOKS
    owners = ["playbooks", *(f"roles/{role}" for role in WITH_HOOKS | AROUND_A_HOOK)]
    folders = [ROOT / owner / below for owner in owners for below in ("tasks", "files", "templates", "vars")]
    plain = [path for folder in folders for path in folder.glob("*") if not path.name.startswith("redis_ha_")]
    assert {str(path.relative_to(ROOT)) for path in plain if path.name != "main.yml"} <= ENTRY_POINTS
