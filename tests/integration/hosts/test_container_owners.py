# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A rolling maintenance restarts a container through whatever owns it, and says why one has not come back."""

from __future__ import annotations

import json
import re

from integration.hosts.test_units import ONLY_B, plan_of, roll

from lab.hosts.commands import wait_until
from lab.hosts.container_site import DOCKER, IMAGE, NODE, QUADLETS, ContainerSite

COMMANDS = {"node": "redis-server /data/redis.conf", "sentinel": "redis-server /data/sentinel.conf --sentinel"}


def options(name, place="--network host"):
    """The words of `docker run` or `podman run` for a server."""
    return f"--name {name} --user 999:999 {place} -v /srv/{name}:/data {IMAGE} {COMMANDS[name]}"


def restarted(site, before):
    now = site.start_times()
    return {key for key in before if now.get(key) != before[key] and key[1] != "loop"}


def own_tasks(site, script):
    (site.project / "own.yml").write_text(json.dumps([{"ansible.builtin.shell": script, "become": True}]))
    return str(site.project / "own.yml")


def test_unit_whose_script_runs_docker_is_restarted_beside_a_container_in_a_restart_loop(workspace):
    with ContainerSite(workspace, DOCKER) as site:
        site.b.write("/usr/local/bin/start-store", f"#!/bin/sh\ndocker run {options('node')}\n", mode=0o755)
        unit = "[Service]\nExecStart=/usr/local/bin/start-store\nExecStop=-docker stop node\nExecStop=-docker rm node\n"
        site.b.write("/etc/systemd/system/store.service", unit)
        site.b.run("docker rm -f node; systemctl start store")
        site.b.run(f"docker run -d --name loop --restart always --network host {IMAGE} sh -c 'exit 1'")
        site.wait_until_healthy()
        before = site.start_times()
        run = roll(site, "restart", **ONLY_B)
        assert (run.succeeded, "restarts store, the container sentinel" in plan_of(run)) == (True, True), run.stdout
        assert restarted(site, before) == {("redis-b", "node"), ("redis-b", "sentinel")}
        assert site.b.run("systemctl is-active store") == "active"

        polling = "trap 'docker rm -f $N' EXIT; N=sentinel\nwhile docker top $N >/dev/null; do sleep 1; done"
        site.b.write("/usr/local/bin/poll", f"#!/bin/sh\n{polling}\n", mode=0o755)
        site.b.run("systemd-run --unit poll /usr/local/bin/poll")
        assert "the unit poll may delete or replace" in roll(site, "restart", check=True, **ONLY_B).message


def test_unit_that_has_adopted_a_container_is_restarted_and_a_quadlet_gets_the_image_of_its_drop_in(workspace):
    with ContainerSite(workspace, QUADLETS) as site:
        site.b.run("systemctl stop node; rm /etc/containers/systemd/node.container")
        site.b.run(
            f"podman run -d {options('node')}; cd /etc/systemd/system; podman generate systemd --files --name node"
        )
        site.b.run(f"systemctl enable --now container-node; podman tag {IMAGE} localhost/redis:2")
        drop_in = "/etc/containers/systemd/sentinel.container.d/image.conf"
        site.b.write(drop_in, "[Container]\nImage=localhost/redis:2\nNoSuchKey=1\n")
        site.wait_until_healthy()
        before = site.start_times()
        stopped = roll(site, "restart", **ONLY_B)
        assert ("sentinel cannot be loaded" in stopped.message, restarted(site, before)) == (True, set()), (
            stopped.stdout
        )

        site.b.run(f"sed -i /NoSuchKey/d {drop_in}")
        assert roll(site, "restart", check=True, **ONLY_B).succeeded, "the correction needs no reload by hand"
        site.b.run(f"systemctl daemon-reload; podman tag {IMAGE} localhost/redis:3")
        site.b.run(f"sed -i s/redis:2/redis:3/ {drop_in}")
        run = roll(site, "restart", **ONLY_B)
        assert (run.succeeded, "restarts container-node, sentinel" in plan_of(run)) == (True, True), run.stdout
        assert site.b.run("systemctl is-active container-node") == "active"
        assert site.b.run("podman inspect -f '{{.ImageName}}' sentinel") == "localhost/redis:3"


def test_reboot_brings_back_quadlets_that_the_default_target_wants_without_a_warning(workspace):
    with ContainerSite(workspace, QUADLETS) as site:
        site.b.run(
            "podman rm -f other; sed -i s/multi-user/default/ /etc/containers/systemd/*.container; systemctl daemon-reload"
        )
        site.c.run("podman rm -f other; systemctl stop node; rm /etc/containers/systemd/node.container")
        site.c.run(f"systemctl daemon-reload; podman run -d --restart always {options('node')}")
        site.wait_until_healthy()
        hosts = {"rolling_hosts": "redis-b,redis-c"}
        (warning,) = re.findall("Warning: .*", plan_of(roll(site, "reboot", check=True, **hosts)))
        assert warning.startswith("Warning: On redis-c, the container node may not start at boot")
        site.c.run(re.search("run: (systemctl enable [a-z-]+)", warning)[1])
        run = roll(site, "reboot", **hosts)
        assert (run.succeeded, "Warning" in plan_of(run)) == (True, False), run.stdout


def test_reboot_names_and_starts_a_container_that_podman_restart_leaves_out(workspace):
    with ContainerSite(workspace, QUADLETS) as site:
        site.b.run("podman rm -f other; systemctl stop node; rm /etc/containers/systemd/node.container")
        site.b.run(
            f"systemctl enable podman-restart; systemctl daemon-reload; podman run -d --restart unless-stopped {options('node')}"
        )
        site.wait_until_healthy()
        run = roll(site, "reboot", rolling_stall_timeout=20, **ONLY_B)
        assert run.succeeded, run.stdout
        assert "Warning: On redis-b, the container node may not start at boot, so the run tries to start it" in plan_of(
            run
        )


def test_run_stops_at_a_node_that_a_health_check_restarts_while_it_loads(workspace):
    with ContainerSite(workspace, DOCKER) as site:
        site.command(site.a, 6379, "EVAL", "for n = 1, 3000 do redis.call('SET', n, string.rep(n, 20)) end", "0")
        site.command(site.a, 6379, "WAIT", "2", "5000")
        site.command(site.b, 6379, "SAVE")
        site.b.run(
            f"printf 'key-load-delay 20000\\nloading-process-events-interval-bytes 1024\\n' >>{NODE.config_file}"
        )
        healer = "systemd-run sh -c 'while sleep 8; do docker restart -t 1 node; done'"
        stopped = roll(site, own_tasks(site, f"docker restart node; {healer}"), rolling_timeout=120, **ONLY_B)
        assert "has started 3 times, and has ended each time before it was ready" in stopped.message, stopped.stdout


def test_container_that_returns_at_another_address_is_named_and_the_remedy_works(workspace):
    with ContainerSite(workspace, DOCKER) as site:
        # The host answers for a part of the lab's network, so that its containers are reached at their own addresses.
        prefix = site.b.address.rpartition(".")[0]
        old, new = f"{prefix}.66", f"{prefix}.67"
        routed = "-o com.docker.network.bridge.enable_ip_masquerade=false"
        site.b.run(f"docker network create --subnet {prefix}.64/29 {routed} own; iptables -I DOCKER-USER -j ACCEPT")
        site.b.run(f"ip neighbour add proxy {old} dev eth0; ip neighbour add proxy {new} dev eth0")

        def create_at(address):
            return f"docker rm -f node; docker run -d {options('node', f'--network own --ip {address}')}"

        def forget(address):
            forgotten = site.run("redis_ha.sentinel.forget", {"forget_servers": f"{address}:6379"})
            assert forgotten.succeeded, forgotten.stdout

        site.b.run(create_at(old))
        forget(site.b.address)
        wait_until(
            lambda: old in str(site.command(site.a, 26379, "SENTINEL", "REPLICAS", "mymaster")), "the new address"
        )
        addresses = f"redis_ha_address={site.b.address},{old}"
        site.inventory.write_text(site.inventory.read_text().replace("redis-b ", f"redis-b {addresses} "))
        tasks = own_tasks(site, f"[ -e /srv/moved ] || {{ touch /srv/moved; {create_at(new)}; }}")
        stopped = roll(site, tasks, rolling_stall_timeout=120, **ONLY_B)
        assert f"its container has come back at {new}. Give it the fixed address {old}" in stopped.message, (
            stopped.stdout
        )

        site.b.run(create_at(old))
        forget(new)
        resumed = roll(site, tasks, **ONLY_B)
        assert resumed.succeeded, resumed.stdout
