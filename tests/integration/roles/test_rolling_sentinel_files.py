# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A Sentinel whose file is reset at its start, as by some images, stops a rolling maintenance with the remedy."""

from __future__ import annotations

import re

import pytest
from integration.hosts.test_containers import guide_file
from integration.roles.test_rolling_keeps import site_of

from lab import Process, find_server


def edit_at_each_start(monkeypatch, edit):
    def restart(process):
        process.stop()
        if process.role == "sentinel":
            process.config_path.write_text(edit(process.config_path.read_text()))
        process.start()

    monkeypatch.setattr(Process, "restart", restart)


@pytest.mark.parametrize("spec", ["redis-6.0", "redis-6.2"])
def test_old_id_stops_the_run_with_the_forget_command_unless_a_hook_has_run_it(workspace, tmp_path, monkeypatch, spec):
    with site_of(workspace, tmp_path, server=find_server(spec)) as site:
        edit_at_each_start(monkeypatch, lambda text: re.sub(r"sentinel (myid|known-sentinel) .*\n", "", text))
        given = {"rolling_hosts": "redis-2,redis-3"}
        stopped = site.roll(**given)
        assert (
            "Stopped at redis-2, once it was done: A Sentinel on 127.0.0.2 has come back with a new id"
            in stopped.message
        )
        assert ("bring back" in stopped.stdout, "set min_sentinels" in stopped.message) == (False, True)
        (command,) = re.findall(r"Run `(.*?)`", stopped.message)
        status, output = workspace.type(command)
        assert status == 0, output
        (tmp_path / "forget.yml").write_text(guide_file("forget.yml"))
        resumed = site.roll(rolling_after_tasks=str(tmp_path / "forget.yml"), **given)
        assert resumed.succeeded, resumed.stdout
        assert site.restarter.restarted == ["127.0.0.2", "127.0.0.3"]
        assert {len(it.command("SENTINEL", "SENTINELS", "mymaster")) for it in site.deployment.sentinels} == {2}


def test_sentinel_that_returns_with_the_first_master_stops_the_run_at_once_until_its_file_is_mended(
    workspace, tmp_path, monkeypatch
):
    def monitor(node):
        line = f"sentinel monitor mymaster {node.host} {node.port}"
        return lambda text: re.sub(
            r"sentinel known-replica .*\n", "", re.sub(r"sentinel monitor mymaster \S+ \d+", line, text)
        )

    with site_of(workspace, tmp_path) as site:
        first, sentinel = site.nodes[0], site.deployment.sentinels[0]
        edit_at_each_start(monkeypatch, monitor(first))
        stopped = site.roll(rolling_hosts="redis-1")
        assert (
            f"Sentinel {sentinel.address} reports {first.address}, from its file {sentinel.config_path}"
            in stopped.message
        )
        assert "Gave up" not in stopped.stdout
        (master,) = (node for node in site.nodes if node.command("ROLE")[0] == "master")
        assert f"put {master.host} {master.port} into the `sentinel monitor` line" in stopped.message
        edit_at_each_start(monkeypatch, monitor(master))
        sentinel.restart()
        resumed = site.roll(rolling_hosts="redis-1")
        assert resumed.succeeded, resumed.stdout
