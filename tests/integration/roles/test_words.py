# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Every word of an operator is followed, or refused with its cause: through the real commands of Ansible, on real servers."""

from __future__ import annotations

import json
import re
import shlex
from datetime import UTC, datetime

import pytest

from lab import Deployment
from lab.runners.ad_hoc import read_results
from lab.runners.modules import run_module

pytestmark = pytest.mark.timeout(600)
HOSTS = ("127.0.0.2", "127.0.0.3", "127.0.0.4")
NOBODY = "127.0.0.1:1"
QUICK = {f"failover_{part}": False for part in ("postcheck", "report")}
GUARD = "Check the variables"


@pytest.fixture(scope="module")
def three_hosts():
    with Deployment("redis-7.0", host=HOSTS) as running:
        running.ask_every_second()
        yield running


def host(process):
    return process.address.rpartition(":")[0]


def around(deployment):
    """The host of the master, and the two others."""
    own = host(deployment.master())
    return own, *(other for other in HOSTS if other != own)


def given(deployment, **more):
    return {"sentinels": deployment.sentinel_addresses[0], "master_name": "mymaster", **more}


def ad_hoc(workspace, options, module="failover", more=""):
    _status, output = workspace.type(
        f"ansible localhost -m redis_ha.sentinel.{module} -a {shlex.quote(options)} {more}"
    )
    return read_results(output)[0], " ".join(output.split())


# ---- lists and addresses -------------------------------------------------------------------------------------------


def test_module_accepts_sentinel_url_comma_separated_hosts_and_target_without_port(three_hosts):
    own, second, third = around(three_hosts)
    url = f"redis+sentinel://{','.join(three_hosts.sentinel_addresses)}/mymaster"
    planned = run_module("failover", **given(three_hosts, sentinels=url, avoid=f"{own}, {second}"), check_mode=True)
    assert planned["new_master"]["host"] == third
    moved = run_module("failover", **given(three_hosts, sentinels=url, target=second))
    assert (moved["outcome"], host(three_hosts.master())) == ("switched", second)
    assert run_module("failover", **given(three_hosts, target=second))["outcome"] == "unchanged"
    nowhere = run_module("failover", **given(three_hosts, target="127.0.0.9"))
    assert nowhere["error"] == "option_invalid"
    assert "is not the host of any known node of mymaster: write one of" in nowhere["msg"]


def test_sentinels_can_be_given_as_host_port_pairs_or_dicts(three_hosts, workspace, tmp_path):
    pairs = [[host(it), it.port] for it in three_hosts.sentinels]
    mappings = [{"host": name, "port": port} for name, port in pairs]
    play = {
        "hosts": "localhost",
        "gather_facts": False,
        "vars": {"ansible_python_interpreter": workspace.python, "redis_ha_sentinels": mappings},
        "tasks": [
            {"name": "Pairs", "redis_ha.sentinel.topology_info": {"sentinels": pairs}},
            {
                "name": "Found",
                "debug": {"msg": "{{ lookup('redis_ha.sentinel.master', 'mymaster', sentinels=redis_ha_sentinels) }}"},
            },
            {"import_role": {"name": "redis_ha.sentinel.precheck"}, "vars": {"precheck_master_name": "mymaster"}},
        ],
    }
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    run = workspace.run("play.yml", {}, project=tmp_path)
    assert run.succeeded, run.stdout
    assert list(run.result("Pairs")["masters"]) == ["mymaster"]
    assert run.result("Found")["msg"] == three_hosts.master().address


def test_extra_var_split_at_space_is_refused_and_works_when_quoted(workspace):
    start = f"ansible-playbook redis_ha.sentinel.failover -e sentinels={NOBODY} -e master_name=m -e failover_report=no"
    status, output = workspace.type(f'{start} -e "avoid=one, two"')
    assert status != 0
    assert "Ansible has split a value of -e at a space, and 'two' belongs to no variable" in output
    assert "avoid one, two;" in workspace.type(f"{start} -e \"avoid='one, two'\"")[1]


def test_errors_point_out_data_node_given_as_sentinel_and_newline_in_password(three_hosts):
    node = run_module("failover", **given(three_hosts, sentinels=three_hosts.master().address))
    assert "this is a data node, not a Sentinel" in node["msg"]
    assert node["remedy"].startswith("Correct the port in sentinels")
    login = run_module("failover", **given(three_hosts, sentinel_username="ops", sentinel_password="hunter2\n"))
    assert "the password that was given begins or ends with a line break" in login["msg"]


# ---- guards --------------------------------------------------------------------------------------------------------


def test_relative_not_after_deadline_counts_from_start_of_role(three_hosts, workspace, tmp_path):
    """The operator's own task waits until the time of the request line is over."""
    wait = {
        "command": "sh -c 'until [ $(date +%s) -gt {{ __failover_guard.began_s | int + 10 }} ]; do sleep 0.2; done'"
    }
    (tmp_path / "before.yml").write_text(json.dumps([wait]))
    old, before = three_hosts.master(), datetime.now(UTC)
    answers = given(
        three_hosts, not_after=10, failover_before_tasks=str(tmp_path / "before.yml"), failover_precheck=False
    )
    run = workspace.run("failover.yml", {**answers, **QUICK})
    assert run.artifacts["redis_ha_failover"]["error"] == "too_late"
    assert three_hosts.master() is old
    shown = datetime.fromisoformat(re.search(r"not_after (\S+Z)", run.result(GUARD)["msg"])[1])
    assert 9 <= (shown - before).total_seconds() <= 10 + run.seconds


def test_blank_avoid_or_expected_master_warns_and_lone_comma_is_refused(three_hosts, workspace):
    start = f"sentinels={three_hosts.sentinel_addresses[0]} master_name=mymaster"
    result, output = ad_hoc(workspace, f"{start} avoid= expected_master=", more="--check")
    assert result["outcome"] == "planned"
    assert "avoid is blank" in output
    assert "expected_master is blank" in output
    assert ad_hoc(workspace, f"{start} avoid=,")[0]["error"] == "option_invalid"


@pytest.mark.parametrize("inventory", ["shop\n", "[deployments\nshop\n"], ids=["no group", "does not parse"])
def test_fleet_fails_with_explanation_when_inventory_has_no_deployments(workspace, inventory):
    run = workspace.run("fleet.yml", {"fleet_role": "failover"}, inventory=inventory)
    assert run.status == "failed"
    assert "no host of the inventory matches deployments" in run.message


# ---- text ----------------------------------------------------------------------------------------------------------


def test_printed_failback_works_for_master_name_with_jinja_and_quotes(workspace):
    name = "{{7*7}}'s"
    with Deployment("redis-7.0", replicas=1, sentinels=1) as deployment:
        (sentinel,), old = deployment.sentinels, deployment.master()
        sentinel.command("SENTINEL", "REMOVE", "mymaster")
        sentinel.command("SENTINEL", "MONITOR", name, host(old), old.port, 1)
        options = {"sentinels": [sentinel.address], "master_name": name}
        deployment.wait_for(
            lambda: run_module("failover", **options, check_mode=True)["outcome"] == "planned", 60, "a plan"
        )
        moved = run_module("failover", **options)
        assert moved["outcome"] == "switched", moved["msg"]
        status, output = workspace.type(moved["way_back"])
        assert status == 0, output
        assert old.command("ROLE")[0] == "master"


def test_similar_deployment_names_get_separate_reports_and_escape_codes_are_not_printed(three_hosts, workspace):
    hosts = {"a b": {"redis_ha_master_name": "mymaster"}, "a_b": {"redis_ha_master_name": "x\x1b[2J\x1b]0;y\x07"}}
    inventory = {"deployments": {"vars": {"redis_ha_sentinels": three_hosts.sentinel_addresses}, "hosts": hosts}}
    (workspace.folder / "similar.json").write_text(json.dumps(inventory))
    line = "ansible-playbook redis_ha.sentinel.fleet -i similar.json -e fleet_role=failover -e report_directory=similar --check"
    status, output = workspace.type(line, ANSIBLE_CALLBACK_RESULT_FORMAT="yaml")
    assert status == 2, output
    assert len(list((workspace.folder / "similar").glob("*.html"))) == 3
    assert not re.findall(r".*[\x07\x1b].*", output)
