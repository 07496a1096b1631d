# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which deployment a limit selects. tests/integration/roles/test_site.py runs the playbooks."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
import yaml
from ansible import constants
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.inventory import Inventory
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.limit import Limit, chosen_hosts, play_hosts
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.main import Asked, GuardError, admit
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.play_vars import (
    file_of,
    reference,
    write_borrowed_variables,
)
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.selection import SELECTION, selection_in
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.variables import Variables
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.status import artifact
from unit.inventory import UNDEFINED, NoTemplates, site

PRODUCTION = {"redis_ha_sentinels": "production:26379"}
BY_DNS = {"redis_ha_sentinels": "sentinel.example"}


@pytest.fixture
def chosen(monkeypatch):
    """Returns the variables of each host of the play."""

    def choose(limit, playbook="failover", **variables):
        play = {**site(monkeypatch, limit, **variables), "redis_ha_playbook": playbook}
        hosts = [*play["ansible_play_hosts_all"], *["localhost"] * ("localhost" in limit)]
        selection = Limit(NoTemplates(), play, hosts).choose()
        return {host: {**play, **Inventory(play).variables(host), SELECTION: selection} for host in selection["chosen"]}

    return choose


@pytest.mark.parametrize(
    ("limit", "variables", "is_proven"),
    [
        ("production", {"all": PRODUCTION}, True),
        ("staging", {"all": PRODUCTION, "staging": BY_DNS}, True),
        ("stg2", {"stg1": BY_DNS, "stg2": BY_DNS}, True),
        ("stg2", {"all": {"sentinels": "192.0.2.2"}, "stg2": {"redis_ha_address": "192.0.2.2"}}, True),
        (
            "web",
            {"web": PRODUCTION, "prod1": {"ansible_host": "192.0.2.1"}, "extra": {"sentinels": "192.0.2.1:26379"}},
            True,
        ),
        ("staging", {"staging": {"redis_ha_delegate_to": "staging"}}, True),
        ("staging", {"all": PRODUCTION}, False),
        ("staging", {"redis": PRODUCTION}, False),
        ("staging", {"localhost": PRODUCTION}, False),
        ("stg2", {"staging": BY_DNS}, False),
        ("staging", {"staging": BY_DNS, "extra": PRODUCTION}, False),
        ("staging", {"staging": BY_DNS, "all": {"sentinels": "prod1"}}, False),
        ("staging", {"staging": {"redis_ha_sentinels": "127.0.0.1"}, "all": {"redis_ha_delegate_to": "redis"}}, False),
        ("staging", {"staging": {"redis_ha_sentinels": UNDEFINED}}, False),
    ],
)
def test_limit_is_trusted_only_if_selected_host_is_sentinel_or_defines_sentinels(chosen, limit, variables, is_proven):
    (found,) = chosen(limit, **variables).values()
    assert selection_in(found).is_proven is is_proven


@pytest.mark.parametrize(
    ("limit", "playbook", "variables", "hosts"),
    [
        ("localhost", "failover", {"staging": BY_DNS}, ["localhost"]),
        ("production,localhost", "failover", {"all": {**PRODUCTION, "report_name": UNDEFINED}}, ["localhost"]),
        ("staging,localhost", "failover", {"all": PRODUCTION, "staging": BY_DNS}, ["stg1"]),
        ("all", "status", {"staging": BY_DNS}, ["stg1"]),
        ("all", "status", {"all": PRODUCTION, "staging": BY_DNS}, ["prod1", "stg1"]),
        ("staging", "status", {"staging": BY_DNS, "stg3": {"redis_ha_redis_password": "x"}}, ["stg3"]),
        (
            "staging",
            "status",
            {"staging": BY_DNS, "stg1": {"master_name": "a"}, "stg2": {"master_name": "b"}},
            ["stg1", "stg2"],
        ),
        ("staging,localhost", "history", {"staging": BY_DNS}, ["localhost"]),
        (
            "redis",
            "failover",
            {"all": PRODUCTION, "staging": {**BY_DNS, "redis_ha_tls": True}, "extra": PRODUCTION},
            ["prod1"],
        ),
        ("empty", "status", {}, []),
    ],
)
def test_limit_selects_one_play_host_per_deployment(chosen, limit, playbook, variables, hosts):
    assert list(chosen(limit, playbook, **variables)) == hosts


def test_selected_host_inherits_missing_localhost_variables_except_connection_settings(chosen, monkeypatch, tmp_path):
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path))
    own = {"ticket": 1, "token": "secret", "of_the_play": "x", "redis_ha_address": "192.0.2.9"}
    found = chosen("staging", staging=BY_DNS, localhost={**PRODUCTION, **own})["stg1"]
    write_borrowed_variables(Limit(NoTemplates(), found, ["stg1", "stg2"]).borrowed(["stg1"], ["of_the_play"]))
    lent = yaml.safe_load(file_of(found).read_text())
    assert lent == {"ticket": 1, "token": reference("token")}
    assert Variables(NoTemplates(), {**found, **lent}).value("token") == "secret"
    assert file_of({**found, "inventory_hostname": "stg2"}).name == "redis_ha_none.yml"
    assert "ticket" not in Inventory(found).variables("stg1"), "the inventory is as it was"


@pytest.mark.parametrize(("playbook", "code"), [("failover", "limit_ambiguous"), ("history", "option_unsupported")])
def test_limit_is_refused_if_ambiguous_or_unsupported_by_playbook(chosen, playbook, code):
    (found,) = chosen("redis", playbook, all=PRODUCTION, staging=BY_DNS).values()
    with pytest.raises(GuardError) as refused:
        admit(Variables(NoTemplates(), {**found, "__redis_ha_on_the_controller": True}), Asked(playbook=playbook))
    assert refused.value.code == code


@pytest.mark.parametrize(
    ("limit", "selected", "among", "hosts"),
    [
        (None, ["stg1"], None, ["localhost"]),
        ("staging", ["stg1"], None, ["all", "localhost"]),
        ("staging,localhost", [], None, ["all", "localhost"]),
        ("staging", [], None, []),
        ("!localhost", [], None, []),
        ("staging", ["stg1"], ["stg1"], ["all"]),
        ("staging", ["stg1"], ["prod1"], []),
    ],
)
def test_a_limit_that_selects_nothing_gives_no_hosts(limit, selected, among, hosts):
    assert play_hosts({"ansible_limit": limit, "ansible_play_hosts_all": selected}, among) == hosts


@pytest.mark.parametrize("name", ["stg1", "stg:1", "stg*", "stg[0]", "!stg2", "stg1,stg2", "stg 1", "::1"])
def test_selected_host_name_is_matched_literally_not_as_pattern(name):
    inventory = InventoryManager(DataLoader(), parse=False)
    for host in ("stg", "stg1", "stg2", name):
        inventory.add_host(host, "all")
    hostvars = SimpleNamespace(raw_get=lambda _host: {SELECTION: {"chosen": {name: False}}})
    patterns = chosen_hosts(
        {"ansible_limit": "all", "ansible_play_hosts_all": [name], "hostvars": hostvars}, NoTemplates()
    )
    assert [host.name for host in inventory.get_hosts(patterns)] == [name]


def test_limit_host_is_still_selected_if_first_play_was_skipped(monkeypatch, tmp_path):
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path))
    play = {**site(monkeypatch, "staging", staging=BY_DNS), "redis_ha_playbook": "status"}
    assert chosen_hosts({**play, "hostvars": None}, NoTemplates()) == ["all", "localhost"]
    with pytest.raises(GuardError, match="Run the whole playbook"):
        admit(Variables(NoTemplates(), {**play, "__redis_ha_on_the_controller": True}), Asked(playbook="status"))
    assert [chosen_hosts(play, NoTemplates()) for _time in range(2)] == [["stg1"]] * 2
    variables = {**play, "inventory_hostname": "stg1"}
    assert selection_in({**variables, **yaml.safe_load(file_of(variables).read_text())}).is_proven


def test_status_prefixes_same_named_masters_with_deployment_host():
    well, ill = (
        {"masters": {"m": {"master": "a:1", "status": status}}, "msg": f"{status}."}
        for status in ("warning", "critical")
    )
    assert artifact({"localhost": well}) == {
        "headline": "warning.",
        "masters": {"m": "a:1"},
        "healthy": ["m"],
        "unhealthy": [],
    }
    several = artifact({"stg1": well, "prod1": ill, "dev1": {}})
    assert (several["healthy"], several["unhealthy"]) == (["stg1/m"], ["prod1/m", "dev1"])
    assert several["headline"] == "stg1: warning. prod1: critical. dev1: It was not checked."
    assert "{{" not in artifact({"localhost": {"msg": "{{ of a server }}"}})["headline"]
