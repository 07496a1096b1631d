# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The three built-in kinds of rolling maintenance, on Debian hosts with systemd, SSH and sudo, under write load."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from lab.hosts.image import UPGRADE_SUFFIX
from lab.hosts.site import Site
from lab.runners.manual_pages import documented_command
from lab.runners.playbooks import Workspace

RESTART = "ansible-playbook redis_ha.sentinel.rolling_maintenance -i inventory -e sentinels=192.0.2.11:26379 -e rolling_maintenance_tasks=restart"
UPGRADE = "ansible-playbook redis_ha.sentinel.rolling_maintenance -i inventory -e sentinels=192.0.2.11:26379 -e rolling_maintenance_tasks=upgrade"
ONLY_A = " -e rolling_hosts=redis-a"


@pytest.fixture
def site(workspace: Workspace) -> Iterator[Site]:
    with Site(workspace) as made:
        yield made


def maintain_under_load(site: Site, command: str, maintained: list[str]) -> None:
    """Run a rolling maintenance that must take these hosts in this order, and assert what holds for every kind."""
    before = site.processes()
    with site.write_load() as load:
        run = site.run_typed(command)
        assert run.succeeded, run.stdout

    assert load.lost == 0
    assert "No acknowledged write was lost" in run.stdout
    assert run.artifacts["redis_ha_rolling"]["done"] == maintained
    for text in (run.stdout, run.artifacts["redis_ha_report"]["markdown"]):
        assert f"{site.a.address}:6379 (redis-a)" in text
    assert "(redis-" not in str(run.artifacts["redis_ha_rolling"]), "artifacts have plain addresses"
    assert site.master() is not site.a
    site.wait_until_healthy()
    after = site.processes()
    assert after.keys() == before.keys()
    for server, process in after.items():
        assert (process.started_s > before[server].started_s) is (server[0] in maintained), server
        assert process.unit == before[server].unit, server
        assert not process.runs_deleted_program, server


def builds(site: Site) -> set[str]:
    """The builds that the running servers of host `a` report."""
    replies = (site.command(site.a, service.port, "INFO") for service in site.layout.services)
    return {line for reply in replies for line in reply.splitlines() if line.startswith("redis_build_id:")}


def test_restart_starts_every_server_once_more_with_the_master_last_and_loses_no_write(site):
    boots = [host.boot_id() for host in site.hosts]

    maintain_under_load(site, documented_command(RESTART), ["redis-b", "redis-c", "redis-a"])

    assert {process.starts for process in site.processes().values()} == {2}
    assert [host.boot_id() for host in site.hosts] == boots


def test_upgrade_lets_every_server_run_the_new_package_and_loses_no_write(site):
    (old,) = builds(site)
    # apt now knows of the new version only if the playbook updates its lists.
    site.a.run("rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin")

    maintain_under_load(site, documented_command(UPGRADE) + ONLY_A, ["redis-a"])

    (new,) = builds(site)
    assert new != old
    versions = site.a.run("dpkg-query -W -f '${Version} ' redis-server redis-sentinel redis-tools").split()
    assert [version.endswith(UPGRADE_SUFFIX) for version in versions] == [True] * 3


def test_reboot_boots_the_host_anew_and_loses_no_write(site):
    boot = site.a.boot_id()

    maintain_under_load(site, RESTART.replace("=restart", "=reboot") + ONLY_A, ["redis-a"])

    assert site.a.boot_id() != boot
    assert {process.starts for (host, _port), process in site.processes().items() if host == "redis-a"} == {2}
