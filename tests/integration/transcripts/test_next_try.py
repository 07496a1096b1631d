# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Follows the advice that the transcripts show. The green ones already follow that on passwords and ports."""

from __future__ import annotations

import re

from lab.runners.modules import run_module
from lab.transcripts import sites
from lab.transcripts.screen import last_error
from lab.transcripts.situations import FAILOVER, LOGIN, PLAY, SENTINEL, SITUATIONS, ad_hoc


def ask(site, module, **more):
    given = {"sentinels": site.deployment.sentinel_addresses, "master_name": "mymaster"}
    return run_module(module, **given, redis_password=sites.PASSWORD, **more)


def test_printed_min_sentinels_lets_the_switchover_run_with_a_sentinel_down(workspace):
    with sites.sentinel_down(workspace) as site:
        (option,) = re.findall(r"min_sentinels=\d", last_error(site.type(f"{LOGIN} {FAILOVER}")[1]))
        status, output = site.type(f"{LOGIN} {FAILOVER} -e {option}")
        assert (status, site.deployment.master()) == (0, site.deployment.nodes()[1]), output


def test_completed_address_map_works_from_outside_a_container_network(workspace):
    command = SITUATIONS["container-network-failover"].command + " --check"
    with sites.container_network(workspace) as site:
        option = last_error(site.type(command)[1]).split()[-1]
        completed = re.sub(r"(redis-(\d)\.invalid:(\d+))=HOST:PORT", r"\1=192.0.2.2\2:\3", option)
        status, output = site.type(f"{command} -e {completed}")
        assert status == 0, output


def test_unsetting_the_named_variable_mends_a_password_that_the_sentinels_do_not_have(workspace):
    command, export = f"{LOGIN} {ad_hoc()} --check", "export REDIS_SENTINEL_PASSWORD=needless"
    with sites.healthy(workspace) as site:
        (unset,) = re.findall(r"unset \w+", last_error(site.type(f"{export}; {command}")[1]))
        status, output = site.type(f"{export}; {unset}; {command}")
        assert status == 0, output


def test_requirepass_mends_the_only_node_without_a_password(workspace):
    command = f"{LOGIN} {ad_hoc('target=192.0.2.23:6379')} --check"
    with sites.healthy(workspace) as site, site.deployment.nodes()[2].client() as replica:
        replica.config_set("requirepass", "")
        assert "set requirepass" in last_error(site.type(command)[1])
        replica.config_set("requirepass", sites.PASSWORD)
        status, output = site.type(command)
        assert status == 0, output


def test_right_file_mends_a_key_that_was_given_as_the_ca(workspace):
    with sites.tls(workspace) as site:
        files = site.deployment.tls
        given = {"tls": True, "client_cert_file": str(files.client.cert), "client_key_file": str(files.client.key)}
        refusal = ask(site, "failover", **given, ca_certs=str(files.client.key))
        assert "ca_certs" in refusal["msg"]
        assert "names the right file" in refusal["remedy"]
        assert ask(site, "failover", **given, ca_certs=str(files.ca))["outcome"] == "switched"


def test_number_of_seconds_mends_a_timeout_with_a_unit(workspace):
    command = f"{LOGIN} {FAILOVER} --check -e failover_timeout="
    with sites.healthy(workspace) as site:
        assert "a number of seconds" in last_error(site.type(f"{command}2m")[1])
        status, output = site.type(f"{command}120")
        assert status == 0, output


def test_printed_form_of_the_targets_works_on_the_command_line(workspace):
    command = f"{LOGIN} {PLAY}.move_back -e {SENTINEL} --check -e move_back_targets="
    with sites.healthy(workspace) as site:
        assert "MASTER_NAME=HOST:PORT" in last_error(site.type(f"{command}192.0.2.22:6379")[1])
        status, output = site.type(f"{command}mymaster=192.0.2.22:6379")
        assert (status, "1 move planned" in output) == (0, True), output


def test_playbook_forget_takes_the_option_that_status_prints(workspace):
    with sites.replica_down(workspace) as site:
        shown = " ".join(site.type(SITUATIONS["replica-down-status"].command)[1].split())
        playbook, option = re.search(r"run (\S+) with (-e \w+)=HOST:PORT", shown).groups()
        command = f"{LOGIN} ansible-playbook {playbook} -e {SENTINEL} {option}=192.0.2.23:6379"
        status, output = site.type(f"{command} -e forget_dead_for=1 --check")
        assert status == 0, output


def test_replica_follows_the_new_master_once_its_bind_is_corrected(workspace):
    with sites.replica_bound_to_loopback(workspace) as site:
        _old, new, replica = site.deployment.nodes()
        assert "Check its bind" in " ".join(ask(site, "failover")["notes"])
        # Its file has the host's address.
        replica.restart()
        site.deployment.wait_for(lambda: replica.command("ROLE")[2] == new.port, 120, "Sentinel to repoint it")


def test_postcheck_without_password_gives_the_remedy_before_it_waits(workspace):
    role = "ansible localhost -m include_role -a name=redis_ha.sentinel.postcheck -i inventory"
    command = f"{role} -e postcheck_master_name=mymaster -e postcheck_timeout=8 -e postcheck_patience=0"
    with sites.healthy(workspace) as site:
        status, output = site.type(command)
        (line,) = re.findall(r"^ +[\d.]+ s  .*", output, re.MULTILINE)
        assert (status, "Export REDIS_PASSWORD" in line, last_error(output).count("a password")) == (2, True, 1), output
        assert site.type(f"{LOGIN} {command}")[0] == 0


def test_health_check_without_password_does_not_call_the_master_unhealthy(workspace):
    with sites.healthy(workspace) as site:
        result = run_module(
            "health_check", sentinels=site.deployment.sentinel_addresses, master_name="mymaster", patience=0
        )
    assert re.fullmatch(
        r"mymaster could not be checked: .* Export REDIS_PASSWORD, or set redis_password\.", result["msg"]
    )
    assert result["healthy"] is False


def test_running_replica_is_removed_with_the_options_that_forget_prints(workspace):
    with sites.healthy(workspace) as site:
        replica = site.deployment.nodes()[2]
        options = dict(re.findall(r"(\w+)=(\S*\w)", ask(site, "forget", servers=[replica.address])["remedy"]))
        assert ask(site, "replica", **options)["changed"]
        assert replica.address not in str(site.deployment.sentinels[0].command("SENTINEL", "REPLICAS", "mymaster"))
