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
def test_an_extra_variable_survives_the_shell_and_ansible(value):
    *_command, option, text = shlex.split(playbook_command("site.yml", {"name": value}))
    read = DataLoader().load(text) if text.startswith("{") else parse_kv(text)
    assert (option, read) == ("-e", {"name": value})
    assert ("!unsafe" in text) is ("{{" in value)


def test_the_failback_of_the_module_has_what_the_move_needed_and_accepts_no_loss():
    request = Request("shop", avoid=("a",), min_sentinels=2, accept_loss=True, waivers=("clocks", "modules"))
    connection = {"sentinels": [Address("s", 1)], "tls": "true", "redis_password": ""}
    text = failback(request, Address("a", 1), Address("b", 1), connection)
    assert shlex.split(text)[-1] == (
        "sentinels=s:1 master_name=shop target=a:1 expected_master=b:1 min_sentinels=2 waivers=clocks,modules tls=true"
    )
