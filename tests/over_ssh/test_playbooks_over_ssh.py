# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Every playbook with `--limit`, at a site whose controller reaches only port 22.

molecule/site makes the hosts, and runs these tests in their order: the last ones change who belongs to staging.
"""

from __future__ import annotations

import os
import signal
import subprocess

import pytest

from lab.runners.playbooks import Workspace, files_containing
from lab.sites.ssh_site import PLAYBOOK, SECRET, SPARE, STAGING, SshProject, wait_until

pytestmark = pytest.mark.timeout(1800)


@pytest.fixture(scope="module")
def project():
    with Workspace() as workspace:
        made = SshProject(workspace)
        made.on(made.master(), "redis-cli SET kept yes")
        yield made
        made.close()
        assert files_containing(workspace.folder, [SECRET]) == []


@pytest.fixture
def site(project):
    """The project, for a test that must not touch production."""
    before = project.connections_to_production()
    yield project
    assert project.connections_to_production() == before


def replicas(site):
    return sorted(set(STAGING) - {site.master()})


def test_switchover_skips_unreachable_delegate_and_prints_working_failback(site):
    old, dead = site.master(), replicas(site)[0]
    site.on(dead, "iptables -A INPUT -p tcp --dport 22 -j REJECT")
    output = site.run(f"failover -e avoid={old} -e history_file=moves")
    assert f"{dead} is unreachable" in output
    assert site.master() != old
    site.on(dead, "iptables -F INPUT")
    site.paste(output, "failover")
    assert site.master() == old


def test_read_only_playbooks_work_over_ssh(site):
    assert site.inner[site.master()] in site.run("status -e fail_on=critical")
    assert "can run the modules" not in site.run("precheck")
    assert site.inner[site.master()] in site.type(f"{PLAYBOOK}history -e history_file=moves")
    site.run("fleet -e fleet_role=precheck -e fleet_hosts=prod-1,stg-1")


def test_status_shows_production_in_limit_but_switchover_refuses_inherited_sentinels(project):
    before = project.connections_to_production()
    output = project.run("status", limit="production,staging")
    assert all(project.inner[host] in output for host in ("prod-1", "stg-1"))
    assert project.connections_to_production() > before
    assert "limit_foreign" in project.run("failover", 2, SPARE)


def test_delegate_dropping_packets_mid_run_is_replaced_by_next(site):
    old, silent = site.master(), replicas(site)[0]
    cut = f"docker --host {os.environ['DOCKER_HOST']} exec {os.environ['LAB_RUN']}-{silent} iptables -A INPUT -p tcp --dport 22 -j DROP"
    hook = site.write("cut.yml", [{"command": cut}])
    output = site.run(f"failover -e avoid={old} -e failover_before_tasks={hook}")
    site.on(silent, "iptables -F INPUT")
    assert f"{silent} is unreachable" in output
    assert site.master() != old


def test_remote_module_starting_after_ctrl_c_does_not_switch_over(site):
    old = site.master()
    # The module has arrived whole, and starts when the test says so.
    script = "cat >/tmp/module; touch /tmp/arrived; until [ -e /tmp/go ]; do sleep 0.1; done; python3 </tmp/module; touch /tmp/ended"
    site.on("stg-1", f"printf '#!/bin/sh\\n{script}\\n' | install /dev/stdin /usr/local/bin/slow-python")
    options = (
        "master_name=mymaster redis_password={{vault_redis_password}} sentinel_password={{vault_sentinel_password}}"
    )
    words = "ansible stg-1 -i hosts --vault-password-file vault-password -e ansible_python_interpreter=/usr/local/bin/slow-python"
    with subprocess.Popen(
        [*words.split(), "-m", "redis_ha.sentinel.failover", "-a", options],
        cwd=site.workspace.folder,
        env=site.workspace.environment(site.environment),
        stdin=subprocess.DEVNULL,
        start_new_session=True,
        preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),
    ) as running:
        wait_until(lambda: "arrived" in site.on("stg-1", "ls /tmp"), "the module to arrive")
        os.killpg(running.pid, signal.SIGINT)
    wait_until(lambda: "ended" in site.on("stg-1", "touch /tmp/go; ls /tmp"), "the module to end")
    assert site.master() == old
    output = site.type(f"{words} -m redis_ha.sentinel.failover -a '{options}'")
    assert site.master() != old, f"left alone, the same command moves the master: {output}"


def test_drain_and_printed_failback_work_over_ssh(site):
    old = site.master()
    output = site.run(f"drain -e drain_hosts={old}")
    assert site.master() != old
    site.paste(output, "move_back")
    assert site.master() == old


def test_cordon_and_uncordon_work_over_ssh(site):
    host = replicas(site)[0]
    site.run(f"cordon -e cordon_hosts={host}")
    assert site.on(host, "redis-cli CONFIG GET replica-priority").split()[1] != "100"
    site.run(f"cordon -e cordon_hosts={host} -e cordon_state=absent")
    assert site.on(host, "redis-cli CONFIG GET replica-priority").split()[1] == "100"


def test_drill_triggers_sentinel_failover_and_fails_back_over_ssh(site):
    old = site.master()
    commands = {
        f"drill_{step}_command": f"pkill -{name} -F /run/redis/node.pid"
        for step, name in (("stop", "STOP"), ("start", "CONT"))
    }
    site.write("drill.yml", commands)
    site.run(f"drill -e drill=true -e expected_master={old}:6379 -e @drill.yml")
    assert f"+odown master mymaster {site.inner[old]}" in "".join(
        site.on(host, "cat /var/log/redis/sentinel.log") for host in STAGING
    )
    assert site.master() == old


def test_rolling_restart_restarts_all_servers_and_fails_back_over_ssh(site):
    def processes():
        return {(host, pid) for host in STAGING for pid in site.on(host, "cat /run/redis/*.pid").split()}

    old, before = site.master(), processes()
    site.run(
        "rolling_maintenance -e rolling_maintenance_tasks=restart -e rolling_give_back=true -e rolling_stall_timeout=90"
    )
    assert not processes() & before
    assert site.master() == old


def test_recovery_command_printed_by_status_works_over_ssh(site):
    old = site.master()
    for host in STAGING:
        site.on(host, "redis-cli -p 26379 SENTINEL SET mymaster down-after-milliseconds 600000")
    site.on(old, f"redis-cli REPLICAOF {site.inner[SPARE]} 6379")
    site.paste(site.run("status -e fail_on=critical", 2), "(?:recover|failover)")
    assert site.on(site.master(), "redis-cli GET kept") == "yes"
    for host in STAGING:
        site.on(host, "redis-cli -p 26379 SENTINEL SET mymaster down-after-milliseconds 5000")
    site.run("recover -e nodes=staging")


def test_replace_host_swaps_node_and_sentinel_over_ssh(site):
    for name, service in (("node", "server"), ("sentinel", "sentinel")):
        settings = site.on("stg-3", f"grep -Ev '^(replicaof|sentinel (myid|known-))' /etc/redis/{name}.conf")
        settings = settings.replace(f"bind {site.inner['stg-3']}", f"bind {site.inner[SPARE]}")
        site.on(
            SPARE,
            f"echo '{settings}' | install -o redis /dev/stdin /etc/redis/{name}.conf; service redis-{service} start",
        )
    wait_until(lambda: "sentinels=4" in site.on(SPARE, "redis-cli -p 26379 INFO sentinel || true"), "the new Sentinel")
    hook = site.write("stop.yml", [{"service": {"name": "redis-sentinel", "state": "stopped"}, "delegate_to": "stg-3"}])
    site.run(
        f"replace_host -e replace_host_old=stg-3 -e replace_host_new={SPARE} -e replace_host_stop_sentinel_tasks={hook}"
    )
    assert site.on(SPARE, "redis-cli GET kept") == "yes"
    assert "slaves=2,sentinels=3" in site.on(SPARE, "redis-cli -p 26379 INFO sentinel")
    site.type(f"sed -i 's/^stg-3$/{SPARE}/' hosts")


def test_status_and_forget_work_when_first_inventory_host_is_dead(site):
    site.run("drain -e drain_hosts=stg-1")
    site.on("stg-1", "iptables -A INPUT -j DROP; iptables -A OUTPUT -j DROP")
    assert site.inner[site.master(("stg-2", SPARE))] in site.run("status")
    site.run("forget -e forget_servers=stg-1")
    assert "slaves=1,sentinels=2" in site.on(SPARE, "redis-cli -p 26379 INFO sentinel")
