# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Production and staging in one inventory: `--limit` selects one, and the modules run on a host that serves.

The hosts are loopback addresses behind a stand-in for ssh, which can fail at a chosen moment. molecule/site has the real sshd.
"""

from __future__ import annotations

import importlib.util
import json
import re
from dataclasses import dataclass
from pathlib import Path

import pytest
import yaml

from lab import Deployment
from lab.runners.manual_pages import code_blocks, documented_command
from lab.runners.playbooks import Workspace

PASSWORD = "staging-secret-4711"
SSH = r"""#!/bin/sh
for word; do host=$command; command=$word; done
cd "$(dirname "$0")"
if [ -e "dead-$host" ]; then echo "ssh: connect to host $host port 22: No route to host" >&2; exit 255; fi
env -i HOME="$HOME" PATH="$PATH" sh -c "$command" >answer-$$
ended=$?
if [ -e "dying-$host" ] && grep -qf "dying-$host" answer-$$; then touch "dead-$host"; exit 255; fi
cat answer-$$
exit $ended
"""


@dataclass
class Site:
    workspace: Workspace
    production: Deployment
    staging: Deployment

    def write(self, name, content):
        path = self.workspace.folder / name
        path.parent.mkdir(exist_ok=True)
        path.write_text(content if isinstance(content, str) else json.dumps(content))
        return path

    def run(self, words, **environment):
        return self.run_playbook(f"redis_ha.sentinel.{words}", **environment)

    def run_playbook(self, words, **environment):
        status, output = self.workspace.type(f"ansible-playbook -i hosts {words}", **environment)
        assert PASSWORD not in output
        assert "UNREACHABLE" not in output, output
        print(output)
        return status, " ".join(output.split())

    @property
    def master_host(self):
        return f"stg{self.staging.master().host[-1]}"

    def promotions(self):
        return sum(node.log_text().count("MASTER MODE enabled") for node in self.staging.nodes())


@pytest.fixture(scope="module")
def deployments():
    with (
        Deployment("redis-7.0", host=[f"127.0.0.1{number}" for number in (1, 2, 3)]) as production,
        Deployment(
            "redis-7.0",
            host=[f"127.0.0.2{number}" for number in (1, 2, 3)],
            node_config=[f"requirepass {PASSWORD}", f"masterauth {PASSWORD}"],
            sentinel_master_config=[f"sentinel auth-pass {{name}} {PASSWORD}"],
            node_auth=(None, PASSWORD),
        ) as staging,
    ):
        staging.ask_every_second()
        yield production, staging


@pytest.fixture
def site(deployments):
    production, staging = deployments
    staging.wait_ready(60)
    with Workspace() as workspace:
        made = Site(workspace, production, staging)
        ssh = made.write("ssh", SSH)
        ssh.chmod(0o755)
        lines = []
        for group, prefix, tens in (("production", "prod", 1), ("staging", "stg", 2)):
            lines += [
                f"[{group}]",
                *(f"{prefix}{number} redis_ha_address=127.0.0.{tens}{number}" for number in (1, 2, 3)),
            ]
        made.write("hosts", "\n".join([*lines, "[redis:children]", "production", "staging"]))
        made.write(
            "group_vars/redis", {"ansible_ssh_executable": str(ssh), "ansible_python_interpreter": workspace.python}
        )
        made.write(
            "group_vars/all",
            {"redis_ha_sentinels": production.sentinel_addresses[0], "redis_ha_master_name": "mymaster"},
        )
        made.write(
            "group_vars/staging",
            {"redis_ha_sentinels": staging.sentinel_addresses[0], "redis_ha_redis_password": PASSWORD},
        )
        made.write("host_vars/localhost", {"report_directory": str(workspace.reports)})
        master = production.master()
        yield made
        assert production.master() is master


def questions(deployment):
    """How often the nodes were asked for their settings. Every module does that, and neither Sentinel nor the lab."""
    return [
        node.client().info("commandstats").get("cmdstat_config|get", {}).get("calls") for node in deployment.nodes()
    ]


def test_the_limit_selects_the_deployment_and_hooks_stay_on_the_controller(site):
    old, asked = site.master_host, questions(site.production)
    for number in (1, 2, 3):
        site.write(f"dead-stg{number}", "")
    hook = site.write("hook.yml", [{"command": "touch {{ report_directory }}/hook"}])
    # The names of the site resemble ours, but belong to a vault, or to roles that do not run.
    site.write("own.yml", {"vault_sentinel_password": "x", "recovery_target": "immediate", "cordon_hosts": "k8s-1"})
    status, _output = site.run(f"failover --limit stg3 -e avoid={old} -e failover_after_tasks={hook} -e @own.yml")
    assert status == 0
    assert site.master_host != old
    assert questions(site.production) == asked
    assert {path.suffix for path in site.workspace.reports.iterdir()} == {".html", ".md", ""}


def test_limit_to_staging_is_refused_when_hosts_inherit_production_sentinels(site):
    asked = questions(site.production)
    site.write("group_vars/staging", {"redis_ha_master_name": "mymaster"})
    status, output = site.run("failover --limit staging,localhost")
    assert (status, "limit_foreign" in output) == (2, True)
    assert questions(site.production) == asked


def test_limit_matching_multiple_deployments_works_for_status(site):
    status, output = site.run("status --limit redis", ANSIBLE_SHOW_CUSTOM_STATS="1")
    assert status == 0
    assert sorted(re.findall(r"The deployment of (\w+)", output)) == ["prod1", "stg1"]
    assert f'"prod1/mymaster": "{site.production.master().address}"' in output
    assert f'"stg1/mymaster": "{site.staging.master().address}"' in output


def test_status_with_a_limit_fails_if_there_is_no_master(site):
    with Deployment("redis-7.0", host=["127.0.0.11", "127.0.0.12", "127.0.0.13"], down_after_ms=600_000) as broken:
        site.write("group_vars/all", {"redis_ha_sentinels": broken.sentinel_addresses[0]})
        master = broken.master()
        master.kill()
        status, output = site.run("status --limit production -e fail_on=critical")
    assert (status, master.address in output) == (2, True)


@pytest.mark.parametrize(
    "words", ["status --limit staging", "fleet -i hosts --limit staging -e fleet_hosts=production"]
)
def test_playbook_fails_when_limit_selects_no_deployment(site, words):
    status, output = site.workspace.type(f"ansible-playbook redis_ha.sentinel.{words}")
    assert status != 0
    assert "selects no deployment" in " ".join(output.split())


def test_rolling_maintenance_honors_limit_and_delegates_to_host_not_under_maintenance(site):
    work = site.write("work.yml", [{"command": f"touch {site.workspace.folder}/done-{{{{ inventory_hostname }}}}"}])
    command = f"rolling_maintenance --limit stg1 -e rolling_maintenance_tasks={work} -e rolling_state_file=state"
    status, output = site.run(command)
    assert (status, "leaves out stg2, stg3" in output) == (2, True)
    status, output = site.run(f"{command} -e rolling_hosts=stg1 -e redis_ha_delegate_to=staging")
    assert (status, "[stg1 -> stg2]" in output) == (0, True)
    assert [path.name for path in site.workspace.folder.glob("done-*")] == ["done-stg1"]


def test_switchover_is_refused_with_report_when_no_delegate_is_reachable(site):
    site.write("dead-stg1", "")
    status, output = site.run("failover --limit staging -e redis_ha_delegate_to=stg1")
    assert (status, "delegate_unavailable" in output) == (2, True)
    assert "stg1 is unreachable" in next(site.workspace.reports.glob("*.md")).read_text()


def test_next_delegate_takes_over_from_lost_one_without_second_switchover(site):
    old, promotions = site.master_host, site.promotions()
    site.write("dying-stg1", '"outcome": "switched"')
    status, _output = site.run("failover --limit staging -e redis_ha_delegate_to=staging")
    assert (site.workspace.folder / "dead-stg1").exists()
    assert (status, site.promotions()) == (0, promotions + 1)
    assert site.master_host != old


def test_drain_losing_its_delegate_writes_report_and_prints_working_resume_command(site):
    old = site.master_host
    site.write(f"dying-{'stg2' if old == 'stg1' else 'stg1'}", '"outcome": "switched"')
    command = f"ansible-playbook -i hosts redis_ha.sentinel.drain --limit staging -e drain_hosts={old} -e redis_ha_delegate_to=staging"
    status, output = site.workspace.type(command)
    assert (status, "was lost" in output) == (2, True), output
    assert list(site.workspace.reports.glob("*.html"))
    resume = re.search(r"ansible-playbook .*sentinel\.drain .*", output)
    assert resume, output
    status, output = site.workspace.type(resume[0])
    assert status == 0, output
    assert site.master_host != old


def test_documented_multi_deployment_inventory_works_for_switchover(site):
    (variables,) = (block.text for block in code_blocks() if block.text.startswith("# group_vars/staging/"))
    # In the lab each Sentinel has another port.
    variables = variables.replace("staging:26379", f"stg1:{site.staging.sentinels[0].port}")
    site.write("group_vars/staging", f"{variables}vault_redis_password: {PASSWORD}")
    old = site.master_host
    status, output = site.workspace.type(
        documented_command("ansible-playbook redis_ha.sentinel.failover -i hosts").replace("stg1", old)
    )
    assert status == 0, output
    assert site.master_host != old


def test_documented_play_switches_over_when_ssh_and_redis_addresses_differ(site):
    ((play,),) = (
        yaml.safe_load(block.text)
        for block in code_blocks()
        if block.text.startswith("- name: Patch the hosts of mymaster")
    )
    old = site.master_host
    site.write(f"host_vars/{old}", {"ansible_host": "127.0.1.1"})
    variables = {"redis_ha_delegate_to": ["stg1", "stg2"]}
    site.write("own.yml", [{"hosts": old, "gather_facts": False, "vars": variables, "tasks": play["tasks"][:1]}])
    status, output = site.workspace.type("ansible-playbook -i hosts own.yml")
    assert status == 0, output
    assert site.master_host != old


def test_unreachable_delegate_is_skipped_under_mitogen(site):
    plugins = Path(importlib.util.find_spec("ansible_mitogen").origin).parent / "plugins/strategy"
    site.write("host_vars/stg1", {"ansible_ssh_executable": "/bin/false"})
    site.write("host_vars/stg2", {"ansible_connection": "local"})
    mitogen = {"ANSIBLE_STRATEGY": "mitogen_linear", "ANSIBLE_STRATEGY_PLUGINS": str(plugins)}
    # The collection's playbooks set their own strategy.
    site.write("own.yml", [{"hosts": "staging", "gather_facts": False, "roles": ["redis_ha.sentinel.precheck"]}])
    status, output = site.run_playbook("own.yml -e redis_ha_delegate_to=stg1,stg2", **mitogen)
    assert (status, "stg1 is unreachable" in output) == (0, True), output


def test_drill_over_ssh_reports_stderr_of_failed_stop_command_and_runs_start_command(site):
    started, old = site.workspace.folder / "started", site.staging.master()
    commands = {
        "drill_stop_command": "sh -c 'echo no such unit >&2; exit 1'",
        "drill_start_command": f"touch {started}",
    }
    site.write("drill.yml", {**commands, "drill": True, "drill_become": False, "drill_stop_timeout": 2})
    status, output = site.run(f"drill --limit staging -e expected_master={old.address} -e @drill.yml")
    assert (status, "master_not_stopped" in output) == (2, True)
    assert (started.exists(), "did not stop within 2 s" in output) == (True, True)
    assert site.staging.master() is old
    assert "no such unit" in next(site.workspace.reports.glob("*.md")).read_text()
    assert not list(site.workspace.temporary.glob("redis_ha_drill_*"))
