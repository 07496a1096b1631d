# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""restart_if_needed applies a harmless edit with CONFIG SET, and says which settings have changed."""

import json
import random
import signal
import subprocess
import time
from contextlib import suppress

import pytest
from integration.hosts.test_harmful_restart import append
from integration.hosts.test_own_play_files import FILE
from integration.hosts.test_second_master import no_write_is_lost
from integration.hosts.test_site_yml import KIND, if_needed, sentinel_fails_over, values
from integration.hosts.test_units import ROLLING, plan_of, roll
from integration.modules.test_permissions import FULL_NODE_USER, FULL_SENTINEL_USER

from lab.hosts.commands import wait_until
from lab.hosts.container_site import DOCKER_WITH_PORTS, NODE, ContainerSite
from lab.hosts.site import Site
from lab.runners.kill import kill_with_descendants

pytestmark = pytest.mark.timeout(900)
MB = 2**20


def edit(site, old, new):
    for host in site.hosts:
        host.run(f"sed -i 's/^{old}$/{new}/' {FILE}")


@pytest.mark.ci
def test_raised_limit_and_deleted_line_are_applied_without_a_restart_and_an_unsaved_value_stays(workspace):
    with Site(workspace, node_config=["maxmemory 100mb", "hz 20"]) as site:
        history = {"history_file": str(site.project / "history.jsonl")}
        assert if_needed(site)[0] == []
        site.command(site.a, 6379, "CONFIG", "SET", "slowlog-max-len", "500")
        edit(site, "maxmemory 100mb", "maxmemory 200mb")
        edit(site, "hz 20", "")

        with no_write_is_lost(site):
            restarted, run = if_needed(site, **history)

        assert (restarted, site.master(), values(site, "maxmemory")) == ([], site.a, [str(200 * MB)] * 3)
        assert (values(site, "hz"), values(site, "slowlog-max-len")[0]) == (["10"] * 3, "500")
        assert "Changed without a restart, on 3 nodes: hz 20 -> 10, maxmemory 100mb -> 200mb." in run.stdout
        (record,) = map(json.loads, (site.project / "history.jsonl").read_text().splitlines())
        limit = record["settings"][f"{site.a.address}:6379"]["maxmemory"]
        assert (record["outcome"], record["changed"]) == ("done", True)
        assert limit == {"before": str(100 * MB), "after": str(200 * MB)}
        assert run.result("Save the result")["settings"] == record["settings"]
        assert run.result("Apply the edits with CONFIG SET")["changed"]
        assert not (site.project / "rolling.json").read_text().count("settings")


def test_second_edit_and_a_failover_restart_nothing_and_a_dry_run_or_a_late_one_changes_nothing(workspace):
    with Site(workspace, node_config=["maxmemory 100mb"]) as site:
        assert if_needed(site)[0] == []
        edit(site, "maxmemory 100mb", "maxmemory 200mb")
        dry = roll(site, KIND, check=True)
        assert "needs no restart, because CONFIG SET will change maxmemory 100mb -> 200mb" in plan_of(dry)
        assert "No restart is needed." in dry.stdout
        assert "past not_after" in roll(site, KIND, not_after="2020-01-01T00:00:00Z").message
        assert "confirm needs an interactive terminal" in roll(site, KIND, confirm=True).message
        assert values(site, "maxmemory") == [str(100 * MB)] * 3

        assert if_needed(site)[0] == []
        edit(site, "maxmemory 200mb", "maxmemory 300mb")
        assert (if_needed(site)[0], values(site, "maxmemory")) == ([], [str(300 * MB)] * 3)
        sentinel_fails_over(site)
        restarted, idle = if_needed(site)
        assert (restarted, "Changed" in idle.stdout) == ([], False)


def test_value_that_a_replica_rejects_never_reaches_the_master_and_the_result_says_what_has_changed(workspace):
    with Site(workspace) as site:
        assert if_needed(site)[0] == []
        append(site.hosts, "hz 30", "maxmemory-samples 0")
        failed = roll(site, KIND)
        assert "CONFIG SET has failed" in failed.message, failed.stdout
        assert "maxmemory-samples" in failed.message
        assert sorted(values(site, "hz")) == ["10", "10", "30"]
        assert (values(site, "hz")[0], "hz 10 -> 30" in failed.stdout, "stopped" in failed.stdout) == ("10", True, True)
        edit(site, "maxmemory-samples 0", "")
        assert (if_needed(site)[0], values(site, "hz")) == ([], ["30"] * 3)


def test_one_replica_and_one_sentinel_are_enough(workspace):
    with Site(workspace) as site:
        site.c.run("systemctl stop redis-server redis-sentinel")
        site.b.run("systemctl stop redis-sentinel")
        for words in (["SET", "mymaster", "quorum", "1"], ["RESET", "mymaster"]):
            site.command(site.a, 26379, "SENTINEL", *words)
        wait_until(lambda: site.command(site.a, 26379, "SENTINEL", "REPLICAS", "mymaster"), "the replica")
        given = {"redis_ha_sentinels": f"{site.a.address}:26379"}
        first = roll(site, KIND, **given)
        assert first.succeeded, first.stdout
        append([site.a, site.b], "timeout 900")
        done = roll(site, KIND, **given)
        assert "Changed without a restart, on 2 nodes: timeout 0 -> 900." in done.stdout, done.stdout


def test_node_in_a_container_with_a_mounted_folder_gets_its_edit(workspace):
    with ContainerSite(workspace, DOCKER_WITH_PORTS) as site:
        assert if_needed(site)[0] == []
        append(site.hosts, "timeout 777", file=NODE.config_file)
        assert (if_needed(site)[0], values(site, "timeout")) == ([], ["777"] * 3)


def test_users_of_the_permissions_page_may_apply_an_edit(workspace):
    node_user, sentinel_user = (f"user {' '.join(rules)}" for rules in (FULL_NODE_USER, FULL_SENTINEL_USER))
    login = {"redis_username": "failover", "redis_password": "PASSWORD"}
    login |= {"sentinel_username": "failover", "sentinel_password": "PASSWORD"}
    with Site(workspace, node_config=[node_user, "maxmemory 100mb"], sentinel_config=[sentinel_user]) as site:
        assert if_needed(site, **login)[0] == []
        edit(site, "maxmemory 100mb", "maxmemory 200mb")
        assert (if_needed(site, **login)[0], values(site, "maxmemory")) == ([], [str(200 * MB)] * 3)
        assert site.command(site.a, 6379, "ACL", "LOG") == []


def test_rerun_after_a_kill_or_an_interrupt_applies_the_rest_and_names_only_that(workspace):
    moments = random.Random(160)
    command = ["ansible-playbook", "-i", "inventory", ROLLING, "-e", f"rolling_maintenance_tasks={KIND}"]
    with Site(workspace, node_config=["maxmemory 100mb"]) as site:
        environment = workspace.environment(site.environment())
        run_s = if_needed(site)[1].seconds
        for limit_mb in range(101, 111):
            limit = str(limit_mb * MB)
            edit(site, f"maxmemory {limit_mb - 1}mb", f"maxmemory {limit_mb}mb")
            with subprocess.Popen(command, env=environment, cwd=site.project, stdin=subprocess.DEVNULL) as process:
                # The changes take only milliseconds, so every other run is stopped right after its first one.
                if limit_mb % 2:
                    while limit not in values(site, "maxmemory") and process.poll() is None:
                        time.sleep(0.001)
                else:
                    with suppress(subprocess.TimeoutExpired):
                        process.wait(moments.uniform(0.3, 1) * run_s)
                if limit_mb % 3:
                    kill_with_descendants(process.pid)
                else:
                    process.send_signal(signal.SIGINT)
            lacking = [
                host for host, value in zip(site.hosts, values(site, "maxmemory"), strict=True) if value != limit
            ]
            print(f"STOPPED with {len(lacking)} nodes left")

            restarted, rerun = if_needed(site)

            assert (restarted, site.master(), values(site, "maxmemory")) == ([], site.a, [limit] * 3)
            changed = rerun.result("Save the result").get("settings", {})
            assert sorted(changed) == [f"{host.address}:6379" for host in lacking], rerun.stdout
