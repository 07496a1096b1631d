# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Users' set-ups end on this tree as on the last release: with the same exit status, state of the servers, and files.

A later play finds every host's variables as an earlier one did.
"""

from __future__ import annotations

import json
import re
from dataclasses import dataclass, field

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._common.variables import ROLE_RESULTS
from tools.surface import unpacked

from lab import Deployment
from lab.checkout import COLLECTIONS
from lab.releases.records import HOSTS, LAST_COMMIT
from lab.runners.playbooks import Workspace, files_containing

pytestmark = pytest.mark.timeout(1800)
FOREIGN = "foreign-7f3a9c"
"""The value of every variable that is not the collection's. No output and no file may have it."""
PLAYBOOK = "ansible-playbook -i site/hosts redis_ha.sentinel."
HOOK = [
    {
        "ansible.builtin.copy": {"content": "{{ ticket | length }}", "dest": "{{ out }}/hook.txt"},
        "delegate_to": "localhost",
    }
]
SETTINGS = ("replica-priority", "min-replicas-to-write", "masteruser")


@dataclass(frozen=True)
class SetUp:
    """A command with its surroundings. The master begins on redis1, and `master` is where it must end."""

    command: str
    master: str = "redis2"
    status: int = 0
    variables: dict = field(default_factory=dict)
    files: dict = field(default_factory=dict)


def own_play(**keywords):
    play = {"hosts": "redis", "gather_facts": False, "roles": ["redis_ha.sentinel.failover"], **keywords}
    return SetUp("ansible-playbook -i site/hosts site/play.yml -e failover_target=redis2", files={"play.yml": [play]})


SET_UPS = {
    "foreign variables": SetUp(
        f"""{PLAYBOOK}failover -e target=redis2 -e history_file=out/moves.jsonl -e gitlab_pat={FOREIGN} -e "dsn='host=db password={FOREIGN}'" """
        f"-e @site/more.yml --ssh-common-args '-o ProxyCommand=\"sshpass -p {FOREIGN} ssh jump\"'",
        variables={"nodes": [FOREIGN], "never_used": "{{ is_not_defined }}"},
        files={"more.yml": {"release": {"steps": [FOREIGN]}}},
    ),
    "templated options": SetUp(
        f"{PLAYBOOK}failover",
        variables={
            "failover_avoid": "{{ groups.redis | reject('eq', 'redis2') | list }}",
            "failover_catch_up_timeout": "{{ 1 + 1 }}",
            "report_name": "CHG1-{{ redis_ha_master_name }}",
        },
    ),
    "hooks, a delegate and another strategy": SetUp(
        f"ANSIBLE_STRATEGY=free {PLAYBOOK}failover -e target=redis2 -e failover_after_tasks=$PWD/site/hook.yml -e ticket={FOREIGN}",
        variables={"redis_ha_delegate_to": "redis3"},
        files={"hook.yml": HOOK},
    ),
    "become and batches": own_play(become=True, become_method="su", serial=2),
    "a limit to the controller": SetUp(
        f"{PLAYBOOK}failover -i site/controller.yml --limit localhost -e target=redis2",
        files={"controller.yml": {"all": {"hosts": {"localhost": {"ansible_connection": "local"}}}}},
    ),
    "a limit to a group": SetUp(
        f"{PLAYBOOK}failover -i site/controller.yml --limit redis -e target=redis2",
        files={
            "controller.yml": {
                "all": {"hosts": {"localhost": {"ansible_connection": "local", "report_name": "CHG1", "ticket": 1}}}
            }
        },
    ),
    "check mode": SetUp(f"{PLAYBOOK}failover --check", master="redis1"),
    "a refusal": SetUp(f"{PLAYBOOK}failover -e expected_master=$SECOND_NODE", master="redis1", status=2),
    "drain": SetUp(f"{PLAYBOOK}drain -e drain_hosts=redis1,redis3 -e token={FOREIGN}"),
    "cordon": SetUp(f"{PLAYBOOK}cordon -e cordon_hosts=redis3 -e token={FOREIGN}", master="redis1"),
    "status": SetUp(f"{PLAYBOOK}status -e fail_on=critical", master="redis1"),
    "recover when healthy": SetUp(f"{PLAYBOOK}recover", master="redis1"),
    "ad hoc": SetUp(
        f"ansible redis3 -i site/hosts -e token={FOREIGN} -m redis_ha.sentinel.failover "
        "-a 'sentinels={{ redis_ha_sentinels | first }} master_name=mymaster target=redis2'"
    ),
}


@pytest.fixture(scope="module")
def released():
    with unpacked(LAST_COMMIT) as tree:
        yield tree.parents[2]


def noting_variables(name):
    """A playbook that writes the variables of every host into a file."""
    of_host = "dict(hostvars[host] | list | zip(hostvars[host] | list | map('extract', hostvars[host]) | map('default', '') | map('string')))"
    content = f"{{% for host in groups.all + ['localhost'] %}}{{{{ [host, {of_host}] | to_json }}}}\n{{% endfor %}}"
    task = {
        "copy": {"content": content, "dest": f"{{{{ playbook_dir }}}}/{name}.jsonl"},
        "check_mode": False,
        "no_log": True,
        "vars": {"ansible_python_interpreter": "{{ ansible_playbook_python }}"},
        "run_once": True,
    }
    return [{"hosts": "all", "gather_facts": False, "strategy": "linear", "tasks": [task]}]


def changed_variables(site):
    """The names whose values differ on some host, without the documented results and the collection's private names."""
    earlier, later = (
        dict(map(json.loads, (site / f"{name}.jsonl").read_text().splitlines())) for name in ("earlier", "later")
    )
    names = {name for host in later for name, _value in later[host].items() ^ earlier[host].items()}
    return {name for name in names - ROLE_RESULTS if not name.startswith("__")}


def write_site(set_up, workspace, deployment):
    site, out = workspace.folder / "site", workspace.folder / "out"
    (site / "group_vars").mkdir(parents=True)
    out.mkdir()
    local = f"ansible_connection=local ansible_python_interpreter={workspace.python}"
    hosts = (f"redis{number} ansible_host={host} {local}\n" for number, host in enumerate(HOSTS, 1))
    (site / "hosts").write_text("[redis]\n" + "".join(hosts))
    variables = {
        "redis_ha_sentinels": deployment.sentinel_addresses,
        "redis_ha_master_name": "mymaster",
        "report_directory": str(out),
        "out": str(out),
        "database_password": FOREIGN,
    }
    plays = {f"{name}.yml": noting_variables(name) for name in ("earlier", "later")}
    for name, content in {"group_vars/all.yml": variables | set_up.variables, **plays, **set_up.files}.items():
        (site / name).write_text(json.dumps(content))


def run(set_up, collections):
    """Run a set-up on new servers. Return how it ended, its output, the files that have a foreign value, and the changed variables."""
    with Deployment(host=HOSTS, down_after_ms=10_000) as deployment, Workspace() as workspace:
        deployment.ask_every_second()
        write_site(set_up, workspace, deployment)
        status, output = workspace.type(
            re.sub(
                r"(?<=ansible-playbook -i site/hosts )\S+", r"site/earlier.yml \g<0> site/later.yml", set_up.command
            ),
            ANSIBLE_COLLECTIONS_PATH=str(collections),
            SECOND_NODE=deployment.nodes()[1].address,
        )
        deployment.wait_ready()
        out = workspace.folder / "out"
        end = {
            "status": status,
            "master": f"redis{HOSTS.index(deployment.master().host) + 1}",
            "settings": [node.command("CONFIG", "GET", name) for node in deployment.nodes() for name in SETTINGS],
            "files": sorted(
                {(re.sub(r"\d{8}T\d{6}Z", "TIME", path.name), path.stat().st_mode) for path in out.iterdir()}
            ),
            "history": [
                json.loads(line)["outcome"] for path in out.glob("*.jsonl") for line in path.read_text().splitlines()
            ],
        }
        has_later_play = "ansible-playbook" in set_up.command and status == 0
        changed = changed_variables(workspace.folder / "site") if has_later_play else set()
        return end, output, files_containing(out, [FOREIGN]), changed


@pytest.mark.parametrize("name", SET_UPS)
def test_user_setup_behaves_as_on_last_release_and_leaks_no_unrelated_variables(name, released):
    set_up = SET_UPS[name]
    before, output, _leaks, _changed = run(set_up, released)
    assert (before["status"], before["master"]) == (set_up.status, set_up.master), output
    today, output, leaks, changed = run(set_up, COLLECTIONS)
    assert today == before, output
    assert FOREIGN not in output
    assert (leaks, changed) == ([], set())
