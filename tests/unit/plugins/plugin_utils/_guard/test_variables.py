# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads variables from Ansible's own variable manager. tests/integration/roles/test_variable_forms.py has their templates."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible.errors import AnsibleError, AnsibleUndefinedVariable
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.catalog import stand_in
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.resolver import OptionError, resolver_of
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.variables import Variables


def variables(monkeypatch, inventory, play, extra, error=None):
    """The variables as a lookup has them. Evaluating one raises `error`."""

    def template(value):
        if error:
            raise error
        return value

    loader = DataLoader()
    hosts = InventoryManager(loader, parse=False)
    hosts.add_host("shop", "all")
    hosts.get_host("shop").vars.update(inventory)
    manager = VariableManager(loader, hosts)
    manager._extra_vars = extra
    # Without Ansible's plugin loader there are no plugins that read group_vars.
    monkeypatch.setattr(VariableManager, "get_vars", lambda self, host: {**host.vars, **self.extra_vars})
    given = {**inventory, **play, **extra, "inventory_hostname": "shop", "hostvars": HostVars(hosts, manager, loader)}
    return Variables(SimpleNamespace(template=template), given), manager


def test_inventory_value_is_used_when_shadowed_by_blank_null_or_playbook_placeholder(monkeypatch):
    inventory = {"sentinels": "a", "failover_avoid": "b", "failover_target": "c", "failover_prefer": "hidden"}
    play = {"failover_avoid": stand_in("failover_avoid"), "failover_target": None, "failover_prefer": "d"}
    extra = {"sentinels": "", "of_others": "", "redis_ha_playbook": "failover"}
    found, manager = variables(monkeypatch, inventory, play, dict(extra))
    assert [found.value(name) for name in (*inventory, "not_set")] == ["a", "b", "c", "d", None]
    assert (found.blank, found.extra) == ({"sentinels"}, {"of_others", "redis_ha_playbook"})
    assert resolver_of(found).find("redis_ha_sentinels") == ("sentinels", "a")
    assert manager.extra_vars == extra, "Ansible keeps its extra variables"


@pytest.mark.parametrize(
    ("name", "error", "ending"),
    [
        (
            "avoid",
            AnsibleUndefinedVariable("'x' is undefined"),
            "'x' in it is undefined: define it, load its vault, or leave avoid out",
        ),
        ("avoid", AnsibleError("no filter named y."), "cannot be evaluated: no filter named y"),
        ("avoid", AnsibleError("Recursive loop detected"), "perhaps by the other name of the option"),
        ("redis_password", AnsibleError("in {{ 'secret' | y }}"), "cannot be evaluated"),
    ],
)
def test_template_error_names_variable_and_cause_without_leaking_secret(monkeypatch, name, error, ending):
    found, _manager = variables(monkeypatch, {name: "{{ x }}"}, {}, {}, error)
    with pytest.raises(OptionError, match=f"^{name} is set, but ") as raised:
        found.value(name)
    assert str(raised.value).endswith(ending)
