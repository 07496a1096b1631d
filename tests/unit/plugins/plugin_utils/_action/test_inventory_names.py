# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which names of the inventory an action plugin hands to its module."""

from __future__ import annotations

from collections import UserDict
from types import SimpleNamespace

import pytest
from ansible import context
from ansible.errors import AnsibleUndefinedVariable
from ansible.parsing.splitter import parse_kv
from ansible_collections.redis_ha.sentinel.plugins.action import health_check
from ansible_collections.redis_ha.sentinel.plugins.module_utils._input.inventory_names import INVENTORY_VARIABLE
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._action.inventory_names import NamingAction
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.inventory import Inventory
from unit.actions import Started

HOSTS = {
    "a": {"ansible_host": "10.9.0.1", "redis_ha_address": "10.0.0.1"},
    "b": {"ansible_host": "10.0.0.2"},
    "bare": {},
    "10.0.0.4": {"ansible_host": "10.9.0.4"},
    "broken": {"ansible_host": "10.0.0.5", "redis_ha_address": "{{ facts }}"},
}
GROUPS = {"all": list(HOSTS), "nodes": ["b", "bare", "10.0.0.4"], "empty": [], "a": ["b"]}


def template(value):
    if "{{" in value:
        raise AnsibleUndefinedVariable
    return value


def handed(**args):
    """The environment of the module, and the warnings."""
    task = Started(health_check.ActionModule, args, lambda it: {"environment": it.environment or []})
    warnings = []
    task.plugin._task.action = "redis_ha.sentinel.health_check"
    task.terminal.warning = warnings.append
    task.plugin._templar = SimpleNamespace(copy_with_new_env=lambda **_: SimpleNamespace(template=template))
    result = task.run(groups=GROUPS, hostvars=SimpleNamespace(raw_get=HOSTS.get))
    return [it[INVENTORY_VARIABLE] for it in result["environment"]], warnings


@pytest.fixture(autouse=True)
def _no_sentinels_in_the_environment(monkeypatch):
    monkeypatch.delenv("REDIS_SENTINELS", raising=False)


@pytest.mark.parametrize(
    ("args", "wanted"),
    [
        ({"sentinels": "a:26379"}, ["a=10.0.0.1,10.9.0.1 +a=10.0.0.1"]),
        ({"avoid": ["nodes"]}, ["b=10.0.0.2 @nodes=b,bare,10.0.0.4"]),
        ({"targets": {"shop": "b:7"}}, ["b=10.0.0.2"]),
        ({"targets": "shop=b:7"}, ["b=10.0.0.2"]),
        ({"avoid": "bare empty 10.0.0.4 other", "master_name": "a"}, []),
    ],
)
def test_module_receives_only_inventory_names_used_in_options(args, wanted):
    assert handed(**args) == (wanted, [])


def test_redis_sentinels_environment_variable_accepts_inventory_names(monkeypatch):
    monkeypatch.setenv("REDIS_SENTINELS", "b")
    assert handed() == (["b=10.0.0.2"], [])


def test_undefined_redis_ha_address_warns_and_falls_back_to_ansible_host():
    environment, (warning,) = handed(avoid="broken")
    assert environment == ["broken=10.0.0.5"]
    assert warning.startswith("redis_ha_address of the host broken is undefined")


@pytest.mark.parametrize(
    ("module", "args", "extra", "option"),
    [
        ("failover", "master_name=m", "target", "target"),
        ("failover", "master_name=m", "new_master", "target"),
        ("failover", "master_name=m", "failover_avoid", "avoid"),
        ("drain", "hosts=a", "master_name", "master_names"),
        ("recover", "master_name=m", "target", "target"),
        ("replica", "address=a", "state", "state"),
        ("forget", "", "servers", "servers"),
        ("cordon", "hosts=a", "state", "state"),
        ("failover", "target=a", "new_master", None),
        ("failover", "avoid={{ target }}", "target", None),
        ("failover", "master_name=m", "state", None),
        ("health_check", "master_name=m", "target", None),
    ],
)
def test_ad_hoc_command_warns_of_option_that_is_only_an_extra_var(monkeypatch, module, args, extra, option):
    monkeypatch.setattr(context, "CLIARGS", UserDict(module_name=f"redis_ha.sentinel.{module}", module_args=args))
    monkeypatch.setattr(Inventory, "extra", {extra: "b"})
    task = Started(NamingAction, parse_kv(args), action=f"redis_ha.sentinel.{module}")
    task.run(groups={}, hostvars=SimpleNamespace(raw_get=lambda _host: {}))
    warning = f"-e {extra} is ignored: a module reads no variables. Put {option}=... inside -a."
    assert task.terminal.errors == ([warning] if option else [])
