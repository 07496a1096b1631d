# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The playbooks with an inventory of DNS names, with a misspelt host, and with a limit that leaves nodes out."""

from __future__ import annotations

import shlex

import pytest

from lab.servers.host_names import in_namespace_with
from lab.sites.user_plays import PlayOutcome, UserProject, play, playbook, role_task

pytestmark = pytest.mark.timeout(900)
NAMES = [f"db{number}.invalid" for number in (1, 2, 3)]
ONLY_SELECTS = "--limit only selects the deployment. It does not keep the nodes on {} from changing roles."


def by_dns(own: UserProject, words: str) -> PlayOutcome:
    """Run ansible-playbook with an inventory that has only the names of east's hosts, and a web server."""
    nodes = dict(zip(NAMES, own.east.nodes(), strict=True))
    known = own.write("etc-hosts", "".join(f"{node.host} {name}\n" for name, node in nodes.items()))
    variables = {
        "ansible_connection": "local",
        "ansible_python_interpreter": own.workspace.python,
        "redis_ha_sentinels": own.east.sentinel_addresses[0],
        "redis_ha_master_name": "mymaster",
    }
    own.write("names", {"all": {"hosts": dict.fromkeys([*NAMES, "web.invalid"]), "vars": variables}})
    return own.type(f"{shlex.join(in_namespace_with(known))} ansible-playbook -i names {words}")


def test_rolling_maintenance_with_dns_names_drains_the_right_host_and_fails_back(own):
    master = own.east.master()
    role = f"bash -c 'exec 3<>/dev/tcp/{{{{ inventory_hostname }}}}/{master.port}; echo ROLE >&3; head -n 3 <&3 | tail -n 1'"
    tasks = own.write(
        "tasks.yml",
        [{"debug": {"msg": "NEXT {{ inventory_hostname }} {{ lookup('pipe', ask) }}"}, "vars": {"ask": role}}],
    )
    words = f"-e rolling_maintenance_tasks={tasks} -e rolling_hosts={NAMES[1]} -e rolling_give_back=true"
    ended = by_dns(own, f"redis_ha.sentinel.rolling_maintenance {words}")
    assert (ended.status, ended.went_on, ended.moves) == (0, {NAMES[1]: "slave"}, 2)
    assert own.east.master() is master


def test_dry_runs_with_dns_names_find_the_hosts(own):
    first, master, _third = own.east.nodes()
    own.write(
        "site.yml",
        [
            playbook("rolling_maintenance", rolling_maintenance_tasks="reboot"),
            playbook("drill", drill=True, expected_master=master.address),
            playbook("drill", drill=True, expected_master=f"{NAMES[1]}:{master.port}"),
            playbook("move_back", move_back_targets={"mymaster": f"{NAMES[0]}:{first.port}"}),
        ],
    )
    ended = by_dns(own, "site.yml --check")
    assert ended.status == 0
    assert f"these hosts in turn: {NAMES[0]}, {NAMES[2]}, {NAMES[1]}." in ended.text
    assert ended.text.count(f":{master.port}, on {NAMES[1]}: ") == 2
    assert f"mymaster: {master.address} to {first.address}" in ended.text


def test_misspelt_host_is_refused_with_the_nearest_name(own):
    port = own.east.nodes()[2].port
    connection = {"sentinels": "{{ redis_ha_sentinels }}"}
    calls = [
        ("failover", {"master_name": "mymaster", "target": "esat3"}),
        ("failover", {"master_name": "mymaster", "target": f"esat3:{port}"}),
        ("failover", {"master_name": "mymaster", "avoid": "esat3"}),
        ("drain", {"hosts": "east2", "targets": {"mymaster": "esat3"}}),
        ("cordon", {"hosts": "esat3"}),
        ("recover", {"master_name": "mymaster", "target": "esat3"}),
    ]
    tasks = []
    for module, options in calls:
        tasks += [{f"redis_ha.sentinel.{module}": connection | options, "register": "it", "ignore_errors": True}]
        tasks += [{"debug": {"msg": "SAYS {{ it.msg.split('; ')[:2] | join('; ') }}"}}]
    ended = own.run(play(*tasks, role_task("failover", vars={"failover_target": "esat3"}), hosts="east1"))
    said = "The inventory has no host esat3; the nearest name is east3"
    assert (ended.status, ended.moves, ended.shown("SAYS")) == (2, 0, [said] * len(calls))
    assert said in ended.text.rpartition("TASK [")[2]
    assert "has no port" not in ended.text


def test_limit_is_warned_of_only_for_the_nodes_that_change(own):
    own.write(
        "site.yml",
        [
            playbook("failover", target="east1"),
            playbook("drain", drain_hosts="east2", drain_targets={"mymaster": "east3"}),
        ],
    )
    ended = own.type("ansible-playbook -i hosts site.yml --check --limit east1,east2")
    of_failover, _task, of_drain = ended.text.partition("redis_ha.sentinel.drain :")
    assert "unsupported in variable storage" not in ended.text
    assert (ended.status, "only selects" in of_failover, ONLY_SELECTS.format("east3") in of_drain) == (0, False, True)


@pytest.mark.ci
def test_switchover_under_a_limit_needs_no_vault_password_of_another_environment(own):
    own.write("group_vars/west/vault.yml", "$ANSIBLE_VAULT;1.1;AES256\n3030\n")
    zone = own.write("zone", "[zone]\neast1\nwest1\n")
    ended = own.type(f"ansible-playbook -i hosts -i {zone} redis_ha.sentinel.failover --limit east1 -e target=east3")
    warning = f"[WARNING]: {ONLY_SELECTS.format('east2, east3')}"
    assert (ended.status, ended.moves, warning in ended.text) == (0, 1, True), ended.text
    assert "only selects the deployment" in next(own.workspace.folder.glob("reports/*.md")).read_text()


def test_keys_that_are_no_names_are_ignored(own):
    own.write("extra.yml", "8080: web\ntrue: yes\ntarget: east1\n")
    own.write("host_vars/localhost.yml", "443: tls\n")
    own.write("group_vars/east.yml", "6379: redis\n")
    hook = own.write("hook.yml", [{"set_fact": {"has_run": True}}])
    words = f"--limit east -e @extra.yml -e failover_after_tasks={hook}"
    ended = own.type(f"ansible-playbook -i hosts redis_ha.sentinel.failover {words}")
    assert (ended.status, ended.moves, "-e @" in ended.text.partition("failback")[2]) == (0, 1, True)
