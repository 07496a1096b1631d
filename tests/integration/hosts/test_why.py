# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""When a server does not come back, the run names the cause in the server's or systemd's words, and shows no secret."""

from __future__ import annotations

import pytest
from integration.hosts.test_units import ONLY_B, ROLLING, plan_of, roll

from lab.hosts.site import Site

DROP_IN = "/etc/systemd/system/redis-server.service.d/lab.conf"


@pytest.fixture
def site(workspace):
    with Site(workspace) as made:
        yield made


@pytest.mark.ci
def test_bad_line_is_told_once_without_its_secret_and_the_mended_run_resumes(site):
    site.b.run("echo 'requirepass never-given too-many' >>/etc/redis/redis.conf")
    number = site.b.run("wc -l </etc/redis/redis.conf")
    given = {"rolling_maintenance_tasks": "restart", "rolling_cordon": True, "waivers": "broken_config", **ONLY_B}
    stopped = site.run(ROLLING, given, verbosity=3)
    assert f"{site.b.address}:6379 is down: redis-server has failed" in stopped.message, stopped.stdout
    assert "that line sets requirepass\n    wrong number of arguments" in stopped.message
    assert abs(int(stopped.message.split("at line ")[1].split()[0]) - int(number)) <= 1
    assert "The run has left its cordon, which resuming removes." in stopped.message
    for text in (stopped.stdout, str(stopped.artifacts), (site.project / "rolling.json").read_text()):
        assert "never-given" not in text
    assert (stopped.artifacts["redis_ha_rolling"]["failed"], stopped.artifacts["redis_ha_rolling"]["changed"]) == (
        True,
        True,
    )

    site.b.run(
        "sed -i 's/^requirepass never.*/aclfile \\/etc\\/missing.acl/' /etc/redis/redis.conf; systemctl reset-failed"
    )
    again = roll(site, "restart", rolling_cordon=True, **ONLY_B)
    assert "Error loading ACLs" in again.message, again.stdout
    assert again.stdout.count("Error loading ACLs") <= 3
    assert "journalctl" not in again.stdout

    site.b.run("sed -i /missing.acl/d /etc/redis/redis.conf; systemctl reset-failed")
    resumed = roll(site, "restart", rolling_cordon=True, **ONLY_B)
    assert resumed.succeeded, resumed.stdout


def test_node_that_fails_after_a_reboot_ends_the_wait_with_the_cause(site):
    site.b.run("echo 'unixsocket /run/by-hand/redis.sock' >>/etc/redis/redis.conf; install -d -o redis /run/by-hand")
    stopped = roll(site, "reboot", **ONLY_B)
    assert f"{site.b.address}:6379 is down: redis-server has failed" in stopped.message, stopped.stdout
    assert "Unix socket" in stopped.message
    assert ("Start it" in stopped.stdout, "Gave up" in stopped.stdout) == (False, False)


def test_unit_whose_condition_is_not_met_is_named(site):
    site.b.write(DROP_IN, "[Unit]\nConditionPathExists=/srv/missing\n")
    stopped = roll(site, "restart", **ONLY_B)
    assert "systemd has not started redis-server, because a condition" in stopped.message, stopped.stdout
    assert "ConditionPathExists=/srv/missing" in stopped.message


def test_reboot_warns_of_each_server_that_nothing_starts_until_its_remedy_is_followed(site):
    site.a.run("systemctl disable redis-server; systemctl enable --runtime redis-server")
    site.b.run(
        "systemctl disable redis-server; sed -i '/^.Install/,$d' /lib/systemd/system/redis-server.service; systemctl daemon-reload"
    )
    site.c.run(
        "systemctl disable --now redis-server; runuser -u redis -- redis-server /etc/redis/redis.conf --daemonize yes"
    )
    site.wait_until_healthy()
    plan = plan_of(roll(site, "reboot", check=True))
    warning = "redis-server may not start at boot, so the run tries to start it after the reboot. To mend that, run: systemctl"
    assert f"On redis-a, {warning} enable redis-server." in plan
    assert f"On redis-b, {warning} add-wants multi-user.target redis-server." in plan
    assert "On redis-c, the server on port 6379 may not start after the reboot" in plan
    site.a.run("systemctl enable redis-server")
    site.b.run("systemctl add-wants multi-user.target redis-server")
    site.c.run("systemctl enable redis-server")
    assert "Warning" not in plan_of(roll(site, "reboot", check=True))


def test_server_that_is_late_but_returns_still_gets_the_post_check_and_the_last_tasks(site):
    stop = "systemctl stop redis-server; systemd-run --on-active=26 --timer-property=AccuracySec=1 systemctl start redis-server"
    (site.project / "own.yml").write_text(f"- ansible.builtin.shell: {stop}\n  become: true\n")
    (site.project / "after.yml").write_text("- ansible.builtin.import_tasks: inner.yml\n")
    (site.project / "inner.yml").write_text("- name: The last task\n  ansible.builtin.ping:\n")
    run = roll(site, str(site.project / "own.yml"), rolling_after_tasks=str(site.project / "after.yml"), **ONLY_B)
    assert (run.succeeded, "is down: redis-server is stopped." in run.stdout) == (True, True), run.stdout
    assert run.result("The last task")["ping"] == "pong"
