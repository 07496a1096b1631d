# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A hook of the role `failover` that fails."""

from __future__ import annotations

from pathlib import Path

FAILING = """
- name: Move the virtual address
  ansible.builtin.fail:
    msg: the {{ item }} does not answer
  loop: [router]
"""
SECRET = """
- name: Log in
  ansible.builtin.fail:
    msg: "{{ 'terces' | reverse }}-token is wrong"
  no_log: true
"""
CALLING = """
- name: Call somebody
  ansible.builtin.debug:
"""


def test_failed_after_hook_fails_run_without_undoing_switchover(deployment, workspace, tmp_path):
    old = deployment.master()
    (tmp_path / "after.yml").write_text(FAILING)
    (tmp_path / "failure.yml").write_text(CALLING)
    given = {
        "sentinels": deployment.sentinel_addresses[0],
        "master_name": "mymaster",
        **{f"failover_{hook}_tasks": str(tmp_path / f"{hook}.yml") for hook in ("after", "failure")},
        **{f"failover_{part}": False for part in ("precheck", "postcheck", "report")},
    }
    run = workspace.run("failover.yml", given)
    assert deployment.master() is not old
    assert run.status == "failed", run.stdout
    assert (
        run.message
        == "The outcome of the switchover is switched; failover_after_tasks have failed: the router does not answer"
    )
    exported = run.artifacts["redis_ha_failover"]
    assert (exported["outcome"], exported["error"]) == ("switched", "after_tasks_failed")
    assert not run.results("Call somebody")
    deployment.wait_ready()


def test_error_of_no_log_hook_stays_out_of_result_and_reports(deployment, workspace, tmp_path):
    (tmp_path / "secret.yml").write_text(SECRET)
    given = {
        "sentinels": deployment.sentinel_addresses[0],
        "master_name": "mymaster",
        "failover_precheck": False,
        **{f"failover_{hook}_tasks": str(tmp_path / "secret.yml") for hook in ("before", "failure")},
    }
    run = workspace.run("failover.yml", given)
    reports = [Path(file).read_text() for file in run.artifacts["redis_ha_failover"]["report_files"].values()]
    assert reports
    # Not the whole output: ansible-core 2.19 itself prints the message of such a task.
    assert "secret-token" not in f"{run.message} {run.artifacts} {reports}"
    assert run.message.count("a task with no_log has failed") == 2, run.stdout
    assert run.artifacts["redis_ha_failover"]["error"] == "vetoed"
