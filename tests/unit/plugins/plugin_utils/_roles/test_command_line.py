# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A value in a printed command reaches Ansible unchanged. It is tested here because ansible-test hides the controller from tests of module_utils."""

import shlex

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.splitter import parse_kv
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.command_line import playbook_command
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.request import Request, failback
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.move import Move
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles import commands


@pytest.mark.parametrize(
    "value",
    [
        "shop",
        "a|b",
        "it's",
        'a"b\\',
        "two  words",
        "{{ x }}",
        "$(id)",
        "[1]",
        "0012",
        "é😀",
        "",
        [],
        {"a=b": "[::1]:1"},
    ],
    ids=repr,
)
def test_extra_var_in_printed_command_survives_shell_and_ansible_parsing(value):
    *_command, option, text = shlex.split(playbook_command("site.yml", {"name": value}))
    read = DataLoader().load(text) if text.startswith("{") else parse_kv(text)
    assert (option, read) == ("-e", {"name": value})
    assert ("!unsafe" in text) is ("{{" in value)


def test_failback_command_keeps_switchover_options_except_avoid_and_accept_loss():
    request = Request("shop", avoid=("a",), min_sentinels=2, accept_loss=True, waivers=("clocks", "modules"))
    connection = {"sentinels": [Address("s", 1)], "tls": "true", "redis_password": ""}
    text = failback(request, Address("a", 1), Address("b", 1), connection)
    assert shlex.split(text)[-1] == (
        "sentinels=s:1 master_name=shop target=a:1 expected_master=b:1 min_sentinels=2 waivers=clocks,modules tls=true"
    )


@pytest.mark.parametrize(("strategy", "is_unchecked"), [("fenced", True), ("plain", False)])
def test_failback_after_plain_failover_does_not_inherit_disabled_precheck(strategy, is_unchecked):
    spellings = {name: (name,) for name in ("master_name", "target", "expected_master")} | {
        "precheck": ("failover_precheck",)
    }
    names = commands.PlaybookVariables(spellings, ["failover_precheck"])
    run = commands.Invocation(
        lambda _playbook: names, inline={"failover_precheck": "false"}, inherited={"precheck": False}
    )
    move = Move("shop", "switched", True, "a:1", "b:1", strategy=strategy, way_back="there is one")
    line = commands.failback([move], run, has_one_master=True)
    assert ("target=a:1" in line, "failover_precheck=false" in line) == (True, is_unchecked)
