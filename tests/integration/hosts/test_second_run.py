# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A resumed run leaves no host on other values than it was asked for, and a script can tell why a run has stopped."""

from __future__ import annotations

import json

import pytest

from lab.clients.writers import Writer
from lab.hosts.commands import wait_until
from lab.hosts.site import Site

pytestmark = pytest.mark.timeout(900)

COMMAND = (
    "ansible-playbook redis_ha.sentinel.rolling_maintenance -i inventory -e rolling_maintenance_tasks=tag.yml "
    "-e rolling_hosts=redis-b,redis-c -e history_file=history.jsonl"
)
TAG = """
- name: Stop in the way that the host asks for
  ansible.builtin.command: cat /tmp/stop
  register: stop
  failed_when: stop.stdout == 'fail'
- ansible.builtin.include_tasks: "{{ stop.stdout }}"
  when: stop.stdout is search('yml')
- ansible.builtin.template: {src: flavour.j2, dest: /tmp/flavour}
- name: Install the image
  ansible.builtin.shell: echo {{ redis_tag }}-$(cat /tmp/flavour) >>/tmp/images
"""


@pytest.mark.ci
def test_finished_host_is_repeated_only_for_other_values_and_the_history_tells_each_stop(workspace):
    with Site(workspace) as site:
        (site.project / "tag.yml").write_text(TAG)
        (site.project / "broken.yml").write_text("hosts: all\n")
        (site.project / "flavour.j2").write_text("{% include 'part' %}")
        (site.project / "part").write_text("{{ flavour }}{{ hostvars['redis-a'].suffix | default('') }}")
        inventory = site.inventory.read_text()

        def run(stop, more, flavour="slim", other=0):
            site.inventory.write_text(f"{inventory}flavour={flavour}\nunrelated={other}\n")
            site.c.write("/tmp/stop", stop)
            status, output = site.type(f"{COMMAND} {more}")
            return status, output, json.loads((site.project / "history.jsonl").read_text().splitlines()[-1])

        status, output, line = run("fail", "-e redis_tag=tomorrow")
        assert (status, line["outcome"], line["stopped_at"], line["stage"]) == (
            2,
            "stopped",
            ["redis-c"],
            "maintenance",
        )
        assert ("Stopped at redis-c" in line["cause"], line["resume"] in output) == (True, True), line
        assert "tomorrow" not in (site.project / "rolling.json").read_text()

        mended = "-e redis_tag=tomorrow -e waivers=persistence -e ansible_timeout=30"
        status, output, line = run(str(site.project / "broken.yml"), mended, other=1)
        assert (status != 0, line["stopped_at"], line["stage"]) == (True, ["redis-c"], "cut_short"), output
        assert site.b.read("/tmp/images").split() == ["tomorrow-slim"]

        site.inventory.write_text(f"{inventory}flavour=full\n")
        again = "redis-b: is maintained again, because the variables or files of its tasks have changed"
        assert again in site.type(f"{COMMAND} -e redis_tag=tomorrow --check")[1]
        site.inventory.write_text(f"{inventory.replace('redis-a ', 'redis-a suffix=x ')}flavour=slim\n")
        assert again in site.type(f"{COMMAND} -e redis_tag=tomorrow --check")[1]

        status, output, line = run("", "-e redis_tag=today")
        assert (status, again in output, "cause" in line) == (0, True, False), output
        assert [host.read("/tmp/images").split()[-1] for host in (site.b, site.c)] == ["today-slim"] * 2


def test_host_with_the_only_sentinel_is_maintained_with_the_waiver_that_the_refusal_names(workspace):
    with Site(workspace) as site:
        for host in (site.b, site.c):
            host.run("systemctl stop redis-sentinel")
        site.command(site.a, 26379, "SENTINEL", "SET", "mymaster", "quorum", "1")
        site.command(site.a, 26379, "SENTINEL", "RESET", "mymaster")
        wait_until(
            lambda: str(site.command(site.a, 26379, "SENTINEL", "REPLICAS", "mymaster")).count("'ok'") == 2, "INFO"
        )
        given = {
            "rolling_maintenance_tasks": "restart",
            "rolling_hosts": "redis-a",
            "sentinels": site.sentinel_addresses[0],
        }
        refused = site.run("redis_ha.sentinel.rolling_maintenance", given, check=True)
        assert (
            "add quorum to waivers: while this host is down, a dead master is not replaced, and clients"
            in refused.message
        )
        with Writer.asking(site.sentinel_addresses[:1]) as writer:
            run = site.run("redis_ha.sentinel.rolling_maintenance", {**given, "waivers": "quorum"})
        assert (run.succeeded, "2 servers on redis-a" in run.stdout) == (True, True), run.stdout
        master = ":".join(site.command(site.a, 26379, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster"))
        assert (bool(writer.acknowledged), writer.missing_on(master)) == (True, 0)
