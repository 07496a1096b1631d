# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The faults of a task file that show without loading a module."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.task_files import examine


def examined(tmp_path, text):
    (tmp_path / "own.yml").write_text(text)
    return examine({"maintenance_tasks": str(tmp_path / "own.yml")}, "rolling", [str(tmp_path)])


@pytest.mark.parametrize(
    ("text", "cause"),
    [
        ("", ""),
        ("- block: []", ""),
        ("$ANSIBLE_VAULT;1.1;AES256\n00", ""),
        ("- [secret", "is not valid YAML"),
        ("name: a task without a dash", "has something other than a list of tasks"),
        ("- block: [words]", "has something other than a list of tasks"),
        ("- {hosts: all, tasks: []}", "is a playbook"),
        ("- {block: [], notify: Restart}", "has a notify"),
    ],
)
def test_file_is_rejected_for_its_cause_without_quoting_it(tmp_path, text, cause):
    rejected = examined(tmp_path, text)["rejected"]["maintenance_tasks"]
    assert (bool(rejected), cause in rejected, "secret" in rejected.replace(str(tmp_path), "")) == (
        bool(cause),
        True,
        False,
    )
