# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The playbooks with the inventory and the files of variables that people have: through real Ansible, on real servers."""

from __future__ import annotations

import json
import re
import socket
from dataclasses import replace

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret

from lab import Deployment
from lab.runners.ad_hoc import read_results
from lab.runners.manual_pages import code_blocks, documented_command, replace_example_addresses
from lab.runners.modules import run_module
from lab.runners.playbooks import awx_extra_vars_yaml
from lab.servers.ports import PortReservation

pytestmark = pytest.mark.timeout(600)
HOSTS = ("127.0.0.2", "127.0.0.3", "127.0.0.4")
ALIASES = dict(zip(HOSTS, ("redis-a", "redis-b", "redis-c"), strict=True))
NAMES = ("shop", "search")
QUICK = {f"failover_{part}": False for part in ("precheck", "postcheck", "report")}


@pytest.fixture(scope="module")
def site():
    with Deployment("redis-7.0", masters=NAMES, host=HOSTS) as running:
        running.ask_every_second()
        yield running


def host(process):
    return process.address.rpartition(":")[0]


def inventory(workspace, folder, **group_vars):
    """Write an inventory with an alias for each host, and return the words that name it."""
    (folder / "group_vars").mkdir()
    hosts = "".join(f"{alias} ansible_host={address}\n" for address, alias in ALIASES.items())
    (folder / "hosts.ini").write_text(f"[redis]\n{hosts}")
    (folder / "group_vars/all.json").write_text(json.dumps({"report_directory": str(workspace.reports), **group_vars}))
    return f"-i {folder}/hosts.ini"


def extra(folder, **variables):
    (folder / "site.json").write_text(json.dumps(variables))
    return f"-e @{folder}/site.json"


def play(workspace, name, *words, **environment):
    status, output = workspace.type(f"ansible-playbook redis_ha.sentinel.{name} {' '.join(words)}", **environment)
    return status, " ".join(output.split())


def test_blank_awx_survey_answers_count_as_unset(site, workspace, tmp_path):
    """From ansible-core 2.19 on, Ansible reads `!unsafe ''` as null, and `!unsafe '0012345'` as a number."""
    blank = ("sentinels", "precheck_waivers", "avoid", "confirm", "failover_timeout", "report_directory")
    given = {"master_name": "shop", "failover_precheck": "false", "report_title": "0012345"}
    (tmp_path / "answers.yml").write_text(awx_extra_vars_yaml({**dict.fromkeys(blank, ""), **given}))
    hosts = inventory(workspace, tmp_path, sentinels=site.sentinel_addresses, report_directory=str(tmp_path))
    status, output = play(workspace, "failover", hosts, f"-e @{tmp_path}/answers.yml --check")
    assert status == 0, output
    (report,) = tmp_path.glob("*.md")
    is_warned = "[WARNING]: report_title should be text, but Ansible has read it as a number, 5349." in output
    assert is_warned != ("0012345" in report.read_text())


HOOK = """
- name: Write down what a hook sees
  ansible.builtin.copy:
    dest: "{{{{ seen_file }}}}"
    content: "{{{{ dict(names | zip(query('ansible.builtin.vars', *names))) | to_json }}}}"
    mode: "0600"
  vars:
    names: {names}
- name: Keep the master where it is
  ansible.builtin.fail:
"""


@pytest.mark.ci
def test_hooks_see_effective_options_under_prefixed_role_variable_names(site, workspace, tmp_path):
    master = site.master("shop")
    of_the_inventory = {
        "redis_ha_master_name": "search",
        "redis_ha_sentinels": [site.master("search").address],
        "redis_ha_max_lag_bytes": 20_000_000,
        "failover_avoid": ["redis-x"],
        "failover_not_after": "2h",
        "prefer": [host(site.replicas("shop")[0])],
        "failover_prefer": ["127.0.0.8"],
        "seen_file": str(tmp_path / "seen.json"),
    }
    given = {"sentinels": site.sentinel_addresses, "master_name": "shop", "avoid": host(master), "not_after": ""}
    wanted = {
        **dict.fromkeys(("master_name", "redis_ha_master_name", "failover_master_name"), "shop"),
        "redis_ha_sentinels": site.sentinel_addresses,
        "failover_avoid": host(master),
        "failover_not_after": "2h",
        "failover_prefer": of_the_inventory["prefer"],
        "failover_target": "",
        "failover_confirm": False,
        "failover_promotion": "auto",
        "failover_strategy": "auto",
        "failover_delegate_to": "localhost",
        "redis_ha_redis_password": "",
        "redis_ha_waivers": [],
        "redis_ha_address_map": {},
        "redis_ha_rewrite_config": True,
    }
    as_text = {"failover_max_lag_bytes": "20000000", "redis_ha_tls": "false", "redis_ha_validate_certs": "true"}
    (tmp_path / "before.yml").write_text(HOOK.format(names=[*wanted, *as_text]))
    given = extra(tmp_path, **given, failover_before_tasks=str(tmp_path / "before.yml"), **QUICK)
    _status, output = play(workspace, "failover", inventory(workspace, tmp_path, **of_the_inventory), given)
    assert (tmp_path / "seen.json").exists(), output
    seen = json.loads((tmp_path / "seen.json").read_text())
    # Up to ansible-core 2.18 a template makes text of a number.
    assert {name: str(seen.pop(name)).lower() for name in as_text} == as_text
    assert seen == wanted
    assert site.master("shop") is master


def ad_hoc(workspace, module, options, more=""):
    _status, output = workspace.type(f"ansible localhost -m redis_ha.sentinel.{module} -a '{options}' {more}")
    assert read_results(output), output
    return read_results(output)[0]


def alias(process):
    """A server by the name of its host in the inventory."""
    return f"{ALIASES[host(process)]}:{process.port}"


class OnePortForSentinels(Deployment):
    """As on real hosts, all Sentinels listen on the same port."""

    def _new_place(self, name, index, offset):
        place = super()._new_place(name, index, offset)
        if name is None and index == 0:
            self.sentinel_port = place.port
        return replace(place, port=self.sentinel_port) if name is None else place


def test_documented_inventory_with_host_aliases_and_vault_works_for_switchover(workspace):
    passwords = {"vault_redis_password": "of-the-nodes", "vault_sentinel_password": "of-the-sentinels"}
    logins = {
        "node_config": ["requirepass of-the-nodes", "masterauth of-the-nodes"],
        "sentinel_config": ["requirepass of-the-sentinels"],
        "sentinel_master_config": ["sentinel auth-pass {name} of-the-nodes"],
        "node_auth": (None, "of-the-nodes"),
        "sentinel_auth": (None, "of-the-sentinels"),
    }
    with OnePortForSentinels("redis-7.0", host=HOSTS, **logins) as site:
        site.ask_every_second()
        for block in code_blocks():
            if block.page == "docs/guides/inventory.md" and (named := re.match(r"# (inventory/\S+)", block.text)):
                file = workspace.folder / "site" / named[1]
                file.parent.mkdir(parents=True, exist_ok=True)
                # The page offers a group in place of the list of addresses.
                text = re.sub(r'\["192.*\]', f'"redis:{site.sentinels[0].port}"', block.text)
                file.write_text(replace_example_addresses(site, text))
        secret = VaultLib().encrypt(json.dumps(passwords), VaultSecret(b"open"))
        (workspace.folder / "site/inventory/group_vars/all/vault.yml").write_bytes(secret)
        (workspace.home / ".vault-password").write_text("open")
        status, output = workspace.type(
            documented_command("ansible-playbook redis_ha.sentinel.failover -i inventory").replace("-i ", "-i site/")
        )
        assert status == 0, output
        assert host(site.master()) != HOSTS[0]
    assert "of-the-" not in output


def test_ad_hoc_module_options_accept_inventory_host_and_group_names(site, workspace, tmp_path):
    """The inventory calls a host localhost. Its name leads to no server, and its redis_ha_address is made of hostvars."""
    own = host(site.master("shop"))
    hosts = inventory(workspace, tmp_path)
    with (tmp_path / "hosts.ini").open("a") as file:
        file.write(f"[leaving]\nlocalhost ansible_connection=local ansible_python_interpreter={workspace.python} ")
        file.write(f"""redis_ha_address="{{{{ hostvars['{ALIASES[own]}'].ansible_host }}}}"\n""")
    options = f"sentinels={alias(site.sentinels[1])} hosts=leaving master_name=shop"
    result = ad_hoc(workspace, "cordon", options, f"{hosts} --check")
    assert result["status"] == "CHANGED", result
    assert [node["address"] for node in result["nodes"]] == [site.master("shop").address]


def test_hostname_resolving_to_a_server_wins_over_same_inventory_alias(workspace, tmp_path):
    with Deployment("redis-7.0", replicas=1, sentinels=1, host=("127.0.0.1", HOSTS[0])) as two:
        if socket.getaddrinfo("localhost", None)[0][4][0] != "127.0.0.1":
            pytest.skip("localhost is an IPv6 address here")
        local = f"ansible_connection=local ansible_python_interpreter={workspace.python}"
        (tmp_path / "hosts.ini").write_text(f"localhost ansible_host={HOSTS[0]} {local}\n")
        options = f"sentinels=localhost:{two.sentinels[0].port} master_name=mymaster avoid=localhost"
        result = ad_hoc(workspace, "failover", options, f"-i {tmp_path}/hosts.ini --check")
        assert (result["outcome"], result["new_master"]["host"]) == ("planned", HOSTS[0])


@pytest.fixture
def nobody():
    """An address_map that leads the default address to a port on which nothing listens, whatever runs on this machine."""
    with PortReservation() as ports:
        yield {"127.0.0.1:26379": f"127.0.0.1:{ports.take()}"}


@pytest.mark.parametrize("module", ["failover", "status_info", "forget"])
def test_module_distinguishes_unset_sentinels_option_from_unreachable_sentinel(nobody, module):
    options = {"address_map": nobody, **({"master_name": "shop"} if module == "failover" else {})}
    result = run_module(module, **options)
    assert result["error"] == "sentinel_unreachable"
    assert "no Sentinel was given" in result["msg"]
    assert result["remedy"].startswith("Name a Sentinel with sentinels=")
    for named in ({"sentinels": "127.0.0.1:26379"}, {"environment": {"REDIS_SENTINELS": "127.0.0.1:26379"}}):
        assert run_module(module, **options, **named)["remedy"].startswith("Check the address")


def test_undefined_variable_fails_only_its_own_deployment_in_fleet(site, workspace):
    hosts = "[deployments]\ngood master_name=shop\nbad master_name='{{ gone }}'\n"
    run = workspace.run("fleet.yml", {"sentinels": site.sentinel_addresses}, inventory=hosts)
    assert "master_name is set, but 'gone' in it is undefined" in run.message
    assert "Failed: bad." in " ".join(run.stdout.split())
