# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A green upgrade has installed the fix, whatever the distribution and the product, and has restarted each server once."""

from __future__ import annotations

import json
import re

import pytest
from integration.hosts.test_units import ONLY_B, plan_of, roll, starts_since

from lab.hosts.image import UPGRADE_SUFFIX
from lab.hosts.layouts import DNF, NEEDRESTART, VALKEY
from lab.hosts.site import Site
from lab.runners.manual_pages import documented_command

UNATTENDED = (
    "ansible-playbook redis_ha.sentinel.rolling_maintenance -i inventory -e sentinels=192.0.2.11:26379 "
    "-e rolling_maintenance_tasks=upgrade -e history_file=~/redis.jsonl"
)
AOF = ["appendonly yes"]
ONCE_ON_A = {("redis-a", 6379): 1, ("redis-a", 26379): 1}
ONCE_ON_B = {("redis-b", 6379): 1, ("redis-b", 26379): 1}


def upgrade_under_load(site):
    before = site.processes()
    with site.write_load() as load:
        run = roll(site, "upgrade", rolling_hosts="redis-a")
        assert run.succeeded, run.stdout
    after = site.processes()
    assert load.lost == 0
    assert starts_since(site, before) == ONCE_ON_A
    assert max(now.full_resyncs - before[key].full_resyncs for key, now in after.items()) <= 1
    assert not [key for key, now in after.items() if now.runs_deleted_program]
    assert "Warning: " not in run.stdout
    return run


def second_upgrade_does_nothing(site):
    before, master = site.processes(), site.master()
    run = roll(site, "upgrade", rolling_hosts="redis-a")
    assert (run.succeeded, starts_since(site, before), site.master()) == (True, {}, master), run.stdout
    assert set(re.findall(r" changed=(\d+) ", run.stdout)) == {"0"}
    assert "Left alone, because the package manager offers nothing newer: redis-" in run.stdout


@pytest.mark.ci
def test_upgrade_of_valkey_installs_no_redis(workspace):
    names = "dpkg-query -W -f '${Package} '"
    with Site(workspace, VALKEY, node_config=AOF) as site:
        installed, old = site.a.run(names), site.a.run("dpkg-query -W -f '${Version}' valkey-server")
        run = upgrade_under_load(site)
        assert f"upgrades valkey-sentinel, valkey-server, valkey-tools from {old} to {old}{UPGRADE_SUFFIX};" in plan_of(
            run
        )
        assert f"valkey-tools {old}{UPGRADE_SUFFIX} were installed, instead of {old}." in run.stdout
        assert site.a.run(names) == installed
        assert site.a.run("dpkg-query -W -f '${Version}' valkey-server") == old + UPGRADE_SUFFIX
        second_upgrade_does_nothing(site)


@pytest.mark.ci
def test_upgrade_with_dnf_installs_a_fix_that_the_hosts_lists_do_not_know_yet(workspace):
    with Site(workspace, DNF, node_config=AOF) as site:
        site.a.run("cd /srv/rpm; ln -sfn 1 published; dnf -q makecache; ln -sfn 2 published")
        run = upgrade_under_load(site)
        assert "; upgrades redis from 7.0.15-1.el9 to 7.0.15-2.el9; restarts redis, redis-sentinel" in plan_of(run)
        assert "On redis-a: redis 7.0.15-2.el9 was installed, instead of 7.0.15-1.el9." in run.stdout
        assert site.a.run("rpm -q --qf %{RELEASE} redis") == "2.el9"
        second_upgrade_does_nothing(site)


def test_repository_that_dnf_skips_stops_an_upgrade_that_finds_nothing_new(workspace):
    skipped = "dnf could not read these repositories, which may have a newer version:"
    with Site(workspace, DNF) as site:
        # As in a distribution, one repository has the installed version, and another one the fix.
        site.b.write("/etc/yum.repos.d/base.repo", "[base]\nname=base\nbaseurl=http://127.0.0.1:8080/1\ngpgcheck=0\n")
        site.b.run("ln -sfn missing /srv/rpm/published")
        before = site.processes()
        stopped = roll(site, "upgrade", **ONLY_B)
        assert not stopped.succeeded, stopped.stdout
        assert f"no update was found, and {skipped} lab. Repair or disable them." in stopped.message
        assert not starts_since(site, before)

        site.b.run("ln -sfn 2 /srv/rpm/published")
        for name, enabled in (("other", 1), ("disabled", 0)):
            text = f"[{name}]\nname={name}\nbaseurl=http://127.0.0.1:8080/gone\nenabled={enabled}\n"
            site.b.write(f"/etc/yum.repos.d/{name}.repo", text)
        repaired = roll(site, "upgrade", **ONLY_B)
        assert repaired.succeeded, repaired.stdout
        assert "redis-b: redis 7.0.15-2.el9 was installed" in repaired.stdout
        assert f"Warning: On redis-b, {skipped} other." in repaired.stdout


def publish_without_dependency(host, name, version):
    """Offer only this version of a package, which needs a library that no repository has."""
    spec = f"Name: {name}\nVersion: {version}\nRelease: 1\nSummary: New\nLicense: BSD\nRequires: libnew\n"
    host.write("/tmp/new.spec", f"{spec}%description\n%files\n")
    host.run(f"cd /srv/rpm; cp -r 1 {name}; rpmbuild --quiet -bb -D '_rpmdir /srv/rpm/{name}' /tmp/new.spec")
    host.run(f"cd /srv/rpm; createrepo_c --quiet {name}; ln -sfn {name} published")


def test_version_that_dnf_cannot_install_is_refused_for_the_servers_and_named_for_other_packages(workspace):
    cause = "dnf has a newer version that it cannot install ("
    with Site(workspace, DNF) as site:
        before = site.processes()
        publish_without_dependency(site.b, "redis", "7.0.16")
        site.a.run(
            "echo 'exclude=redis*' >>/etc/yum.repos.d/lab.repo; printf '[main]\\nexclude=redis*\\n' >/etc/dnf/dnf.conf"
        )
        refused = site.run_typed(documented_command(UNATTENDED))
        assert (refused.succeeded, starts_since(site, before), site.master()) == (False, {}, site.a), refused.stdout
        assert "On redis-a, the upgrade cannot be done: " in refused.message
        assert f"On redis-b, the upgrade cannot be done: {cause}" in refused.message
        assert "nothing provides libnew needed by redis-7.0.16" in refused.message
        line = json.loads((workspace.home / "redis.jsonl").read_text().splitlines()[-1])
        assert (line["outcome"], line["stage"]) == ("refused", "plan")
        assert re.match("On redis-[ab], the upgrade cannot be done: ", line["cause"])

        site.b.run("echo 'exclude=redis-7.0.16*' >>/etc/dnf/dnf.conf")
        excluded = roll(site, "upgrade", **ONLY_B)
        assert (excluded.succeeded, "offers nothing newer" in excluded.stdout) == (True, True), excluded.stdout
        assert not re.search("up to date|Warning: ", excluded.stdout, re.IGNORECASE)

        publish_without_dependency(site.b, "rocky-release", "9.6")
        other = roll(site, "upgrade", rolling_packages=["*"], **ONLY_B)
        assert (other.succeeded, starts_since(site, before)) == (True, {}), other.stdout
        assert f"Warning: On redis-b, {cause}" in plan_of(other)
        assert "libnew needed by rocky-release-9.6" in other.artifacts["redis_ha_report"]["headline"]


def test_hold_is_named_and_its_remedy_works(workspace):
    with Site(workspace) as site:
        site.b.run("rm /var/lib/apt/lists/*Packages*; apt-mark hold redis-server")
        site.c.run("apt-mark hold redis-tools libc6")
        given = {"rolling_hosts": "redis-b,redis-c", "rolling_packages": "redis-server"}
        refused = roll(site, "upgrade", **given)
        remedies = re.findall("On (redis-.), .*run: (apt-mark unhold [a-z -]+)", refused.message)
        assert remedies == [("redis-b", "apt-mark unhold redis-server"), ("redis-c", "apt-mark unhold redis-tools")]
        assert "apt-get" not in refused.message
        site.b.run(remedies[0][1])
        assert roll(site, "upgrade", **{**given, **ONLY_B}).succeeded


def test_idle_run_keeps_the_failback_and_names_a_stopped_server(workspace):
    given = {"rolling_hosts": "redis-a", "history_file": str(workspace.home / "redis.jsonl")}
    with Site(workspace) as site:
        state = site.project / "rolling.json"
        before = site.processes()
        # The list leaves out the Sentinel, which its package would have restarted.
        first = roll(site, "upgrade", rolling_services="redis", **given)
        assert (first.succeeded, site.master() != site.a) == (True, True), first.stdout
        assert starts_since(site, before) == ONCE_ON_A
        record, replica = state.read_text(), site.c if site.master() == site.b else site.b
        node = f"{replica.address}:6379"
        replica.run("systemctl stop redis-server")
        idle = roll(site, "upgrade", rolling_give_back=True, **given)
        assert (idle.succeeded, site.master() != site.a) == (True, True), idle.stdout
        line = json.loads((workspace.home / "redis.jsonl").read_text().splitlines()[-1])
        assert (line["outcome"], line.get("down_servers"), state.read_text()) == ("unchanged", [node], record)
        assert idle.artifacts["redis_ha_rolling"]["down_servers"] == [node]
        for text in (idle.stdout, idle.artifacts["redis_ha_report"]["markdown"]):
            assert f"Stopped or unreachable, and left so: {node}" in text

        replica.run("systemctl start redis-server")
        site.wait_until_healthy()
        back = site.run("redis_ha.sentinel.move_back", {"move_back_state_file": str(state)})
        assert (back.succeeded, site.master()) == (True, site.a), back.stdout


def test_server_that_needrestart_has_restarted_is_not_restarted_again(workspace):
    other = "systemctl show -p MainPID other"
    with Site(workspace, NEEDRESTART, node_config=AOF) as site:
        site.b.run("systemd-run --unit other python3 -c 'import ssl, time; time.sleep(900)'")
        before, other_before = site.processes(), site.b.run(other)
        by_fact = "{{ ['*'] if ansible_facts.pkg_mgr == 'apt' else [] }}"
        run = roll(site, "upgrade", rolling_packages=by_fact, **ONLY_B)
        assert (run.succeeded, "Restarted, on another build" in run.stdout) == (True, True), run.stdout
        assert starts_since(site, before) == ONCE_ON_B
        assert not site.b.run("for pid in $(pgrep redis-); do grep 'r-xp.*(deleted)' /proc/$pid/maps || true; done")
        assert site.b.run(other) != other_before, "needrestart still restarts the other services"
