# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A rolling restart restarts each server's container, or the unit that owns it, and nothing else."""

from __future__ import annotations

import json
import re

import pytest
from integration.hosts.test_second_master import no_write_is_lost
from integration.hosts.test_units import ONLY_B, plan_of, roll

from lab.hosts.container_site import DOCKER, DOCKER_WITH_PORTS, IMAGE, NODE, QUADLETS, ContainerSite
from lab.runners.manual_pages import code_blocks

CONTAINERS = "restarts the container node, the container sentinel"


def restarted_since(site, before):
    now = site.start_times()
    assert now.keys() == before.keys()
    return {key for key in before if now[key] != before[key]}


def guide_file(name):
    (text,) = (
        it.text for it in code_blocks() if it.page == "docs/guides/containers.md" and it.text.startswith(f"# {name}")
    )
    return text


@pytest.mark.parametrize(
    ("engine", "mounts_file", "plan"),
    [
        pytest.param(DOCKER_WITH_PORTS, False, CONTAINERS, marks=pytest.mark.ci, id="published ports"),
        pytest.param(DOCKER, True, CONTAINERS, id="the host's network, and a read-only file"),
        pytest.param(QUADLETS, False, "reloads systemd; restarts node, sentinel", marks=pytest.mark.ci, id="Quadlets"),
    ],
)
def test_restart_touches_only_the_servers_containers_and_keeps_the_edit_of_a_mounted_file(
    workspace, engine, mounts_file, plan
):
    with ContainerSite(workspace, engine, mounts_file=mounts_file) as site:
        for host in site.hosts:
            host.run(f"echo 'timeout 777' >>{NODE.config_file}")
        before = site.start_times()
        (site.project / "after.yml").write_text("- {name: The last task, ansible.builtin.debug: {}}")
        with no_write_is_lost(site):
            run = roll(site, "restart", rolling_after_tasks=str(site.project / "after.yml"), rolling_hosts="redis-a")
            assert run.succeeded, run.stdout
        assert len(run.results("The last task")) == 1
        assert f"redis-a: needs a switchover of mymaster; {plan}" in plan_of(run)
        assert "Warning: " not in plan_of(run)
        assert restarted_since(site, before) == {("redis-a", "node"), ("redis-a", "sentinel")}
        assert site.command(site.a, 6379, "CONFIG", "GET", "timeout")[1] == "777"
        assert ["\ntimeout 777" in host.read(NODE.config_file) for host in site.hosts] == [True] * 3
        assert [
            host.run("ls /srv/node | grep -v redis_ha_note | grep redis_ha", check=False) for host in site.hosts
        ] == [""] * 3


def test_node_whose_last_save_outlasts_the_engines_patience_is_not_killed(workspace):
    with ContainerSite(workspace, DOCKER, node_config=["save 3600 1", "enable-debug-command yes"]) as site:
        site.command(site.a, 6379, "MSET", *(f"key-{number // 2}" for number in range(30)))
        site.command(site.a, 6379, "WAIT", "2", "5000")
        site.command(site.b, 6379, "CONFIG", "SET", "rdb-key-save-delay", "999999")
        run = roll(site, "restart", **ONLY_B)
        assert (run.succeeded, "has not stopped yet, and is saving its data" in run.stdout) == (True, True), run.stdout
        assert site.b.run("ls /srv/node | grep temp-", check=False) == "", "a killed save leaves its file"


def test_task_file_of_the_guide_changes_the_image_of_a_compose_project(workspace):
    def service(name, command):
        place = {"network_mode": "host", "user": "999:999", "volumes": [f"/srv/{name}:/data"]}
        return {"image": "localhost/redis:${REDIS_TAG}", "container_name": name, "command": command, **place}

    services = {"node": service("node", "redis-server /data/redis.conf")}
    services["sentinel"] = service("sentinel", "redis-server /data/sentinel.conf --sentinel")
    with ContainerSite(workspace, DOCKER) as site:
        site.a.write("/srv/redis/compose.yml", json.dumps({"services": services}))
        # Debian 12 has only the first version of Compose, which is no plugin.
        site.a.write(
            "/usr/local/bin/docker",
            '#!/bin/sh\n[ "$1" != compose ] || { shift; exec docker-compose "$@"; }\nexec /usr/bin/docker "$@"\n',
            mode=0o755,
        )
        site.a.write("/srv/redis/.env", "REDIS_TAG=1\n")
        assert site.run("redis_ha.sentinel.failover", {"master_name": "mymaster", "avoid": site.a.address}).succeeded
        site.a.run(
            f"docker tag {IMAGE} localhost/redis:2; docker stop node sentinel; docker rm node sentinel; cd /srv/redis; docker compose up -d"
        )
        site.wait_until_healthy()
        (site.project / "image.yml").write_text(guide_file("image.yml"))
        run = roll(
            site,
            str(site.project / "image.yml"),
            rolling_hosts="redis-a",
            redis_tag="2",
            compose_services="node sentinel",
        )
        assert run.succeeded, run.stdout
        assert site.a.run("docker inspect -f '{{.Config.Image}}' node sentinel").split() == ["localhost/redis:2"] * 2
        assert re.search(r"On redis-a: the image is now localhost/redis:2 \(\w+\), instead of \S+redis:1 ", run.stdout)
