# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A rolling maintenance restarts a container through whatever owns it, and starts one that a reboot leaves out."""

from __future__ import annotations

import re

from integration.hosts.test_units import ONLY_B, plan_of, roll

from lab.hosts.container_site import DOCKER, IMAGE, QUADLETS, ContainerSite

COMMANDS = {"node": "redis-server /data/redis.conf", "sentinel": "redis-server /data/sentinel.conf --sentinel"}


def options(name, place="--network host"):
    """The words of `docker run` or `podman run` for a server."""
    return f"--name {name} --user 999:999 {place} -v /srv/{name}:/data {IMAGE} {COMMANDS[name]}"


def restarted(site, before):
    now = site.start_times()
    return {key for key in before if now.get(key) != before[key] and key[1] != "loop"}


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
        site.b.run("sed -i /^Restart=/d /etc/containers/systemd/sentinel.container")
        site.b.run(f"systemctl daemon-reload; podman tag {IMAGE} localhost/redis:3")
        app = "[Unit]\nBindsTo=sentinel.service\nAfter=sentinel.service\n[Service]\nExecStart=sleep 900\n"
        site.b.write("/etc/systemd/system/app.service", app)
        site.b.run("systemctl start app")
        site.b.run(f"sed -i s/redis:2/redis:3/ {drop_in}")
        run = roll(site, "restart", **ONLY_B)
        assert (run.succeeded, "restarts container-node, sentinel" in plan_of(run)) == (True, True), run.stdout
        assert "dependent units app" in plan_of(run)
        assert site.b.run("systemctl is-active container-node app").split() == ["active"] * 2
        assert site.b.run("podman inspect -f '{{.ImageName}}' sentinel") == "localhost/redis:3"


def test_reboot_names_and_starts_only_the_container_that_podman_restart_leaves_out(workspace):
    with ContainerSite(workspace, QUADLETS) as site:
        for host, policy in ((site.b, "unless-stopped"), (site.c, "always")):
            host.run("podman rm -f other; systemctl stop node; rm /etc/containers/systemd/node.container")
            host.run("sed -i s/multi-user/default/ /etc/containers/systemd/sentinel.container")
            host.run("systemctl enable podman-restart; systemctl daemon-reload")
            host.run(f"podman run -d --restart {policy} {options('node')}")
        site.wait_until_healthy()
        run = roll(site, "reboot", rolling_hosts="redis-b,redis-c")
        assert run.succeeded, run.stdout
        (warning,) = re.findall("Warning: .*", plan_of(run))
        assert warning.startswith("Warning: On redis-b, the container node may not start at boot, so the run tries to")
        assert "run: systemctl enable podman-restart" in warning
