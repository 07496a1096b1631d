# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""After a play on the nodes' hosts is killed, its rerun restores each redis.conf, and no file has a stale role."""

from __future__ import annotations

import functools
import json
import re
import subprocess
import time

import pytest

from lab import Deployment
from lab.runners.kill import kill_with_descendants
from lab.servers.files import left_behind

HOSTS = ("127.0.0.2", "127.0.0.3", "127.0.0.4")
ROLE = {"ansible.builtin.import_role": {"name": "redis_ha.sentinel.failover"}}
KILLS = 10


def saved_master(node):
    found = re.findall(r"(?m)^replicaof (\S+) (\d+)", node.config_path.read_text())
    return ":".join(found[-1]) if found else node.address


def is_unmoved(old):
    return old.command("ROLE")[0] == "master"


def wait_while(condition, process):
    while condition() and process.poll() is None:
        time.sleep(0.002)


def write_site(workspace, deployment):
    """Write the inventory and site.yml, and return its play."""
    (workspace.folder / "hosts").write_text("".join(f"{it} ansible_connection=local\n" for it in HOSTS))
    variables = {
        "ansible_become": False,
        "redis_ha_sentinels": deployment.sentinel_addresses,
        "redis_ha_master_name": "mymaster",
        **{f"failover_{it}": False for it in ("precheck", "postcheck", "report")},
    }
    task = {**ROLE, "vars": {"failover_avoid": ["{{ old }}"]}, "when": "inventory_hostname == old"}
    play = {"hosts": "all", "gather_facts": False, "serial": 1, "vars": variables, "tasks": [task]}
    (workspace.folder / "site.yml").write_text(json.dumps([play]))
    return play


def start_play(workspace, old, **environment):
    command = ["ansible-playbook", "-i", "hosts", "site.yml", "-e", f"old={old.host}"]
    environment = {**workspace.environment(), **environment}
    return subprocess.Popen(command, env=environment, cwd=workspace.folder, stdin=subprocess.DEVNULL)


@pytest.mark.timeout(1200)
def test_rerun_after_a_kill_at_any_moment_leaves_the_edits_and_the_true_roles(workspace):
    # A kill can leave no master. The rerun must repair that before Sentinel does, also on a slow machine.
    with Deployment("redis-7.0", host=HOSTS, down_after_ms=120_000) as deployment:
        deployment.ask_every_second()
        nodes = deployment.nodes()
        play, start = write_site(workspace, deployment), functools.partial(start_play, workspace)

        def copies():
            return list(nodes[0].config_path.parent.glob("*.redis_ha_copy"))

        def edit(value):
            for node in nodes:
                node.config_path.write_text(f"{node.config_path.read_text()}\ntimeout {value}\n")

        # Each kill waits for the copies or for the demotion, and then for a time that grows from round to round.
        moments = [
            (False, 0),
            (False, 0.02),
            (False, 0.3),
            *((True, 0.003 * 3**it) for it in range(KILLS - 4)),
            (True, 0),
        ]
        for number, (awaits_demotion, delay_s) in enumerate(moments):
            old = deployment.master()
            edit(1000 + number)
            with start(old) as process:
                wait_while(lambda: not copies(), process)
                wait_while(lambda old=old, awaits=awaits_demotion: awaits and is_unmoved(old), process)
                time.sleep(delay_s)
                kill_with_descendants(process.pid)
            print(
                f"KILLED {number}: copies {len(copies())}, roles {[it.command('ROLE')[0] for it in nodes]}", flush=True
            )
            with start(old) as rerun:
                assert rerun.wait() == 0
            deployment.wait_ready()
            assert [saved_master(it) for it in nodes] == [deployment.master().address] * 3, number
            assert [f"\ntimeout {1000 + number}\n" in it.config_path.read_text() for it in nodes] == [True] * 3, number
            assert not left_behind(nodes[0].config_path.parent), number

        # This rerun corrects the value itself, before it comes to the role.
        old = deployment.master()
        edit(1)
        with start(old) as process:
            wait_while(lambda: not copies() or is_unmoved(old), process)
            kill_with_descendants(process.pid)
        for node in nodes:
            node.command("CONFIG", "REWRITE")
        correct = {"lineinfile": {"path": "{{ item }}", "regexp": "^timeout ", "line": "timeout 2"}, "run_once": True}
        correct["loop"] = [str(it.config_path) for it in nodes]
        first = {"hosts": "all", "gather_facts": False, "tasks": [correct]}
        (workspace.folder / "site.yml").write_text(json.dumps([first, play]))
        with start(old) as rerun:
            assert rerun.wait() == 0
        deployment.wait_ready()
        assert [re.findall(r"(?m)^timeout (\d+)", it.config_path.read_text())[-1] for it in nodes] == ["2"] * 3

        master = deployment.master()
        for replica in deployment.replicas():
            replica.restart()
        deployment.wait_ready()
        assert deployment.master() is master
