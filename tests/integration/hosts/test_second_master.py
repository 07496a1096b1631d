# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A node that cannot keep its role takes no write as a second master. Writers outside the hosts are the judges."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Iterator

import pytest

from lab.clients.haproxy import AS_ADVISED, Haproxy
from lab.clients.writers import Writer
from lab.hosts.commands import wait_until
from lab.hosts.container_site import DOCKER, ContainerSite
from lab.hosts.layouts import DEBIAN, Layout, Service
from lab.hosts.site import Site
from lab.runners.playbooks import Workspace

PLAYBOOK = "redis_ha.sentinel.rolling_maintenance"
FILE = "/etc/store/redis.conf"
UNIT = f"[Service]\nExecStart=\nExecStart=/usr/bin/redis-server {FILE} --supervised systemd --daemonize no\n"
ROOTS_FOLDER = Layout(
    "roots_folder",
    (Service("redis-server", 6379, FILE, "mymaster"),),
    DEBIAN.sentinel,
    {"/etc/systemd/system/redis-server.service.d/file.conf": UNIT},
)
DEMOTED = "came back as a second master, and was demoted before it took a write"
RESET = """
- name: Reset both files, and restart the servers
  ansible.builtin.shell: |
    systemctl stop redis-sentinel
    sed -i '/^replicaof/d' /etc/redis/redis.conf
    cp /root/sentinel.conf /etc/redis/sentinel.conf
    systemctl restart redis-server
    systemctl start redis-sentinel
    sleep 2
  become: true
"""
WRITE_FIRST = """
- name: Start the node as a master that only its own host can reach, and write to it
  ansible.builtin.shell: |
    set -e
    sed -i '/^replicaof/d; s/^bind .*/bind 127.0.0.1/' {file}
    {restart}
    timeout 20 sh -c "until {cli} -e set first 1; do sleep 0.1; done"
    {cli} config set bind 0.0.0.0
    {then}
  become: true
"""
INSTALL = f"""
- name: Install redis.conf
  ansible.builtin.copy: {{src: /root/redis.conf, remote_src: true, dest: {FILE}}}
  become: true
  register: installed
- name: Restart the node
  ansible.builtin.command: systemctl restart redis-server
  become: true
  when: installed is changed
"""


@pytest.fixture(scope="module")
def workspace():
    """Ansible's default. Each module is then a file in a remote folder, which ends with its task."""
    with Workspace(pipelining=False) as made:
        yield made


@contextlib.contextmanager
def no_write_is_lost(site: Site, *more: Writer) -> Iterator[None]:
    """Write through Sentinel and through HAProxy. In the end, the master must have each acknowledged write."""
    with contextlib.ExitStack() as stack:
        proxy = stack.enter_context(Haproxy(site, AS_ADVISED))
        writers = [Writer.asking(site.sentinel_addresses), Writer.at(proxy.address), *more]
        for writer in writers:
            stack.enter_context(writer)
        yield
    assert all(writer.acknowledged for writer in writers)
    assert [writer.missing_on(f"{site.master().address}:6379") for writer in writers] == [0] * len(writers)


def maintain_first_host(site: Site, maintenance: str, **more):
    return site.run(PLAYBOOK, {"rolling_maintenance_tasks": maintenance, "rolling_hosts": "redis-a", **more})


def forbid_lending(site: Site) -> None:
    """The run writes no role into a symbolic link."""
    site.a.run(f"mv {FILE} {FILE}.real; ln -s {FILE}.real {FILE}")


@pytest.mark.ci
def test_own_tasks_that_reset_both_files_lose_no_write(workspace):
    with Site(workspace) as site:
        site.a.run("cp /etc/redis/sentinel.conf /root/")
        (site.project / "reset.yml").write_text(RESET)
        with no_write_is_lost(site):
            run = maintain_first_host(site, str(site.project / "reset.yml"))
        assert (run.succeeded, DEMOTED in run.stdout) == (True, True), run.stdout


def test_reboot_with_a_read_only_file_loses_no_write_when_a_delegate_watches(workspace):
    with Site(workspace, ROOTS_FOLDER) as site:
        forbid_lending(site)
        with no_write_is_lost(site):
            run = maintain_first_host(site, "reboot", redis_ha_delegate_to="redis-c")
        assert (run.succeeded, DEMOTED in run.stdout) == (True, True), run.stdout
        assert site.c.run("ls /tmp | grep redis_ha_watcher", check=False) == ""


def test_writer_with_a_fixed_address_stops_the_run_before_the_restart_until_it_is_gone(workspace):
    with Site(workspace, ROOTS_FOLDER) as site:
        forbid_lending(site)
        fixed = Writer.at(f"{site.a.address}:6379")
        with no_write_is_lost(site, fixed):
            stopped = maintain_first_host(site, "restart")
            starts = site.processes()["redis-a", 6379].starts
            fixed.over.set()
            resumed = maintain_first_host(site, "restart")
        assert (stopped.succeeded, starts) == (False, 1), stopped.stdout
        assert "does not save its role, and keeps refusing the writes of" in stopped.message
        assert "add refused_clients to waivers" in stopped.message
        assert re.search(rf"failback +ansible-playbook .*{site.a.address}:6379", stopped.stdout), stopped.stdout
        assert (resumed.succeeded, DEMOTED in resumed.stdout) == (True, True), resumed.stdout


def test_writer_with_a_fixed_address_also_stops_the_run_at_a_replica_whose_file_names_no_master(workspace):
    with Site(workspace, ROOTS_FOLDER) as site:
        site.b.run(f"sed -i '/^replicaof/d' {FILE}; mv {FILE} {FILE}.real; ln -s {FILE}.real {FILE}")
        with Writer.at(f"{site.b.address}:6379"):
            stopped = maintain_first_host(site, "restart", rolling_hosts="redis-b")
        assert (stopped.succeeded, site.processes()["redis-b", 6379].starts) == (False, 1), stopped.stdout
        assert "add refused_clients to waivers" in stopped.message


def test_own_tasks_find_a_read_only_file_untouched(workspace):
    with Site(workspace, ROOTS_FOLDER) as site:
        site.a.run(f"chown root {FILE}; chmod 644 {FILE}; cp {FILE} /root/")
        (site.project / "install.yml").write_text(INSTALL)
        with no_write_is_lost(site):
            run = maintain_first_host(site, str(site.project / "install.yml"))
        assert run.succeeded, run.stdout
        assert not run.result("Install redis.conf")["changed"]
        assert site.processes()["redis-a", 6379].starts == 1


def write_first(site: Site, restart: str = "systemctl restart redis-server", cli: str = "redis-cli", then: str = ""):
    """Maintain redis-b with tasks that let its node take a write as a master before the watcher can reach it."""
    tasks = WRITE_FIRST.format(file=site.layout.nodes[0].config_file, restart=restart, cli=cli, then=then)
    (site.project / "first.yml").write_text(tasks)
    run = maintain_first_host(site, str(site.project / "first.yml"), rolling_hosts="redis-b")
    assert (run.succeeded, "took writes that the master lacks" in run.message) == (False, True), run.stdout
    return run


def kept_without_a_hold(site: Site, run) -> str:
    """Return the copy that the run names, once the node replicates again and can be promoted."""
    (copy,) = re.findall(r"Its data are kept in redis-b:(/root/\S+rdb), and it may resync now", run.message)
    assert f"start a server on redis-b:{copy}" in run.stdout
    assert site.b.run(f"stat -c '%U %a' {copy}") == "root 600"
    assert "sentinel:hold" not in site.b.read(site.layout.nodes[0].config_file)
    site.wait_until_healthy()
    assert site.command(site.b, 6379, "CONFIG", "GET", "replica-priority")[1] == "100"
    return copy


@pytest.mark.ci
def test_write_that_came_first_is_kept_in_a_file_and_no_hold_is_left(workspace):
    with Site(workspace) as site:
        copy = kept_without_a_hold(site, write_first(site))
        site.b.run(f"redis-server --port 7000 --dir /root --dbfilename {copy.rpartition('/')[2]} --daemonize yes")
        wait_until(lambda: site.b.run("redis-cli -p 7000 get first", check=False) == "1", "the write")
        (site.project / "first.yml").write_text("- ansible.builtin.debug:")
        resumed = maintain_first_host(site, str(site.project / "first.yml"), rolling_hosts="redis-b")
        assert (resumed.succeeded, copy in resumed.stdout) == (True, True), resumed.stdout


def test_write_that_came_first_is_copied_out_of_a_container_also_if_the_users_task_fails(workspace):
    cli = "docker exec node redis-cli"
    fail = f"timeout 20 sh -c 'until {cli} role | grep slave; do sleep 0.1; done'; false"
    with ContainerSite(workspace, DOCKER, node_config=["bind 0.0.0.0"]) as site:
        run = write_first(site, "docker restart node", cli, fail)
        assert run.message.startswith("Stopped at redis-b, during the maintenance itself"), run.message
        copy = kept_without_a_hold(site, run)
        assert site.b.run(f"grep -c first {copy}") == "1"
