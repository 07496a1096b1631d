# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The task files of hooks are found in the operator's project, and never in the collection."""

from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.task_files import find

from lab.checkout import CHECKOUT


def test_hook_files_are_searched_in_play_working_and_playbook_directories(tmp_path, monkeypatch):
    paths = {name: tmp_path / name for name in ("play/tasks/a.yml", "here/b.yml", "site/c.yml", "site/site.yml")}
    for path in paths.values():
        path.parent.mkdir(parents=True, exist_ok=True)
        path.touch()
    monkeypatch.chdir(tmp_path / "here")
    options = {f"{name}_tasks": f"{name}.yml" for name in ("a", "b", "c", "plan")}
    options |= {"maintenance_tasks": "reboot", "none_tasks": "", "timeout": 3}
    search_path = [str(CHECKOUT / "roles/failover"), str(tmp_path / "play")]
    found = find(options, "failover", search_path, [str(paths["site/site.yml"])])
    assert [found["files"][f"{name}_tasks"] for name in "abc"] == list(map(str, paths.values()))[:3]
    assert (found["files"]["maintenance_tasks"], found["files"]["none_tasks"]) == ("maintenance_reboot.yml", "")
    (missing,) = filter(None, found["missing"].values())
    assert missing.startswith("failover_plan_tasks: the file plan.yml was not found. Searched: ")
    assert str(tmp_path / "here/plan.yml") in missing
