# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The commands in the result of a module are rewritten for the run that prints them."""

from __future__ import annotations

import json
import shlex
from collections import UserDict
from pathlib import Path

import pytest
from ansible import constants, context
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.argspec import FAILOVER, RECOVER
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.connection_options import OPTIONS
from ansible_collections.redis_ha.sentinel.plugins.module_utils._input.secrets import Mask
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.command_line import (
    COMMANDS,
    SECRET_OPTIONS,
    Command,
    Remedy,
    Shell,
    with_commands,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.move_options import REQUEST_FIELDS
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.request import Request, failback
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._action.invocation import (
    RUNNER,
    InvocationReader,
    failback_options,
    names_of,
)
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard import catalog
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.selection import SELECTION
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.move import read_move
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.commands import resume, rewrite, workflow_advice

CONNECTION = {"sentinels": "staging", "redis_password": "hunter2"}
RECOVERY = Command("recover", {"sentinels": ["s:1"], "master_name": "m", "target": None, "redis_password": ""})
HOSTVARS = {
    "stg1": {"redis_ha_redis_password": "hunter2"},
    "localhost": {"redis_ha_redis_password": "other", "redis_ha_tls": True},
}


@pytest.fixture(autouse=True)
def command_line(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv(RUNNER, raising=False)
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path))
    monkeypatch.setattr(context, "CLIARGS", UserDict(args=("redis_ha.sentinel.status",), subset="staging"))


def reader(connection=CONNECTION, **variables):  # pylint: disable=dangerous-default-value
    usual = {"inventory_hostname": "stg1", "hostvars": HOSTVARS, "redis_ha_playbook": "status"}
    return InvocationReader(DataLoader(), Templar(loader=DataLoader()), {**usual, **variables}, connection)


def returned(result, run, remote_host=""):
    plain = Mask(["hunter2"])(with_commands(result))
    return rewrite(plain, plain.pop(COMMANDS), run, remote_host)


def printed(run, command=RECOVERY):
    (line,) = returned({"remedy": Remedy("Run:", command)}, run)["remedy_commands"]
    return line


def test_playbook_run_rewrites_suggested_module_calls_as_ansible_playbook_commands():
    remedy = Remedy("Run:", Remedy(RECOVERY, ""), "Then:", Shell(["redis-cli", "a b"]))
    run = reader(redis_ha_delegate_to=["a", "b"]).of_role("", {})
    result = returned({"msg": f"Down. {remedy}", "checks": [{"remedy": remedy}, {"remedy": None}]}, run, "a")
    line = "ansible-playbook redis_ha.sentinel.recover --limit staging -e sentinels=s:1 -e recover_delegate_to=a,b -e master_name=m"
    text = f"Run: {line} Then: On a: redis-cli 'a b'"
    assert result == {
        "msg": f"Down. {text}",
        "checks": [
            {"remedy": text, "remedy_commands": [line, "redis-cli 'a b'"], "recovery_answers": [{}]},
            {"remedy": None},
        ],
    }
    assert type(result["checks"][0]["remedy"]) is str  # pylint: disable=unidiomatic-typecheck  # no subclass


@pytest.mark.parametrize(
    ("module", "options", "advice"),
    [
        ("failover", {"target": "a:1"}, ""),
        ("failover", {"target": "a:1", "strategy": "plain"}, "In AWX, launch the workflow Sentinel recovery."),
        ("recover", {"master_name": "target=x"}, "In AWX, launch the workflow Sentinel recovery."),
        (
            "recover",
            {"target": "a:1", "accept_loss": True, "timeout": 5},
            "In AWX, launch the workflow Sentinel recovery with target=a:1 accept_loss=true",
        ),
    ],
)
def test_recover_and_plain_failover_commands_point_to_awx_recovery_workflow(module, options, advice):
    result = returned({"remedy": Remedy(Command(module, options))}, reader().of_role("", {}))
    assert workflow_advice(result.get("recovery_answers", ())) == advice


@pytest.mark.parametrize(
    ("options", "waivers", "is_unwritable"),
    [
        ({"waivers": ["clocks", "takeover_users"], "rewrite_config": False}, ["takeover_users"], True),
        ({"master_name": "takeover_data rewrite_config=false"}, [], False),
    ],
)
def test_failback_gets_its_options_as_data_and_not_from_the_words_of_a_command(options, waivers, is_unwritable):
    way_back = Remedy(Command("failover", options, is_failback=True))
    stored = read_move(returned({"way_back": way_back}, reader().of_role("", {}))).as_result()
    move = read_move(json.loads(json.dumps(stored)))
    assert (move.failback_waivers, move.fails_back_without_rewrite) == (waivers, is_unwritable)


def test_suggested_command_limits_hosts_to_affected_deployment():
    selection = {"hosts": ["stg1", "stg2"], "master_name": "", "is_proven": True, "rivals": ["prod1"]}
    run = reader(inventory_hostname="stg1", **{SELECTION: {"chosen": {"stg1": selection}}}).of_role("", {})
    assert " --limit stg1,stg2 " in printed(run)


def test_command_suggested_in_custom_play_uses_play_host_settings_not_localhost():
    words = shlex.split(printed(reader({**CONNECTION, "tls": False}, redis_ha_playbook=None).of_role("precheck", {})))
    assert ("--limit" in words, "tls=false" in words) == (False, True)
    assert any("stg1" in word and "redis_ha_redis_password" in word for word in words)


@pytest.mark.parametrize(
    ("typed", "is_repeated"), [("{{ vault_password }}", True), ("hunter2", False), ("{{ 'hunter2' }}", False)]
)
def test_ad_hoc_run_suggests_ad_hoc_command_for_same_host_without_plain_password(typed, is_repeated):
    Path("group_vars").mkdir()
    context.CLIARGS.update(module_name="health_check", module_args=f"redis_password={typed}", basedir=".")
    result = returned({"remedy": Remedy(RECOVERY)}, reader(hostvars={}).of_module("stg1", becomes=True))
    (line,) = result["remedy_commands"]
    assert shlex.split(line)[:6] == ["ansible", "stg1", "--playbook-dir", str(Path.cwd()), "--become", "-m"]
    assert (typed in line, "redis_password" in result["remedy"], "hunter2" in str(result)) == (is_repeated, True, False)


def test_suggested_command_requires_omitted_extra_vars_only_if_run_has_hooks():
    context.CLIARGS.update(extra_vars=("env=staging redis_password=hunter2", "@/dev/fd/963"))
    move, with_hook = (
        Command("failover", {"master_name": "m"}),
        reader(failover_after_tasks="after.yml").of_role("", {}),
    )
    assert printed(with_hook, move).endswith(" -e redis_ha_required_variables=env")
    assert "required" not in printed(with_hook) + printed(reader().of_role("", {}), move)
    assert with_hook.withheld == ("env", "redis_password", "-e @/dev/fd/963")


def test_survey_answers_for_other_workflow_job_are_not_treated_as_secrets(tmp_path, monkeypatch):
    answers = {"target": "a:1", "expected_master": "b:1", "accept_loss": "false", "redis_password": "hunter2"}
    (tmp_path / "extravars").write_text("".join(f"!unsafe '{key}': !unsafe '{it}'\n" for key, it in answers.items()))
    monkeypatch.setenv(RUNNER, str(tmp_path))
    context.CLIARGS["extra_vars"] = (f"@{tmp_path}/extravars",)
    assert reader(redis_ha_playbook="move_back").of_role("move_back", {}).withheld == ("redis_password",)


def test_resume_command_includes_limit_and_resolved_sentinels():
    reader().cache_sentinels("10.0.0.1:26379")
    assert resume(reader().of_role("", {})).endswith(" --limit staging -e sentinels=10.0.0.1:26379")
    assert resume(reader({"sentinels": "other"}).of_role("", {})).endswith("=other:26379")
    context.CLIARGS.update(args=("all_deployments.yml",))
    assert "sentinels" not in resume(reader().of_role("", {}))


@pytest.mark.parametrize("role", [name for name, role in catalog.ROLES.items() if role.move])
@pytest.mark.parametrize("strategy", ["plain", "fenced"])
def test_modules_and_roles_fail_back_with_the_same_options(role, strategy):
    given = {"strategy": strategy, "accept_loss": True, "timeout": 9, "max_lag_bytes": 0, "rewrite_config": False}
    request = Request("m", **{REQUEST_FIELDS[name]: value for name, value in given.items()})
    way_back = failback(request, Address("a", 1), Address("b", 1), {"sentinels": "s:1"})
    options = {name: rules["default"] for name, rules in catalog.own_specs(role).items()}
    options |= {catalog.ROLES[role].move[name]: value for name, value in given.items()}
    inherited = given.keys() - {"accept_loss", "strategy" if strategy == "plain" else ""}
    assert way_back.commands[0].options.keys() - {"sentinels", "master_name", "target", "expected_master"} == inherited
    assert failback_options(role, options).keys() == inherited
    line = returned({"way_back": way_back}, reader().of_role(role, {}))["way_back"]
    assert ("failover_timeout=9" in line, "precheck" in line) == (True, False)


@pytest.mark.parametrize(("module", "options"), [("failover", FAILOVER), ("recover", RECOVER)])
def test_a_playbook_takes_every_option_that_a_command_may_have(module, options):
    assert {name for name in (*options, *OPTIONS) if not name.startswith("_")} <= names_of(module).spellings.keys()


def test_command_builder_secret_list_matches_secret_connection_options():
    assert set(SECRET_OPTIONS) == {name for name, option in OPTIONS.items() if option.is_secret}
