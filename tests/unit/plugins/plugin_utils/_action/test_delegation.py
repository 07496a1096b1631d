# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Where the modules of a role run. The connections are Ansible's own, and are never opened."""

from __future__ import annotations

import pytest
from ansible import constants
from ansible.errors import AnsibleConnectionFailure
from ansible.playbook.block import Block
from ansible.playbook.play_context import PlayContext
from ansible_collections.redis_ha.sentinel.plugins.action.health_check import ActionModule
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model import hints
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._action.delegation import delegates_of
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.catalog import COLLECTION
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.inventory import Inventory
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.resolver import OptionError
from unit.actions import Started
from unit.inventory import NoTemplates, site

DEAD, DYING = "dead", "dying"
BARE = {"failed": True, "error": "library_missing"}
GIVE, CORRECT, DROP = (
    it.format(**hints.LOGIN_NAMES["node"]) for it in (hints.GIVE_PASSWORD, hints.CORRECT_PASSWORD, hints.DROP_PASSWORD)
)


@pytest.fixture
def task_vars(monkeypatch, tmp_path):
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path))

    def make(delegate_to="staging", inventory=None, **more):
        play = site(monkeypatch, **(inventory or {}))
        return {**Inventory(play).variables("localhost"), "redis_ha_delegate_to": delegate_to, **more}

    return make


class RoleTask(Started):
    """A task of a role, under the name of any action. `hosts` has the result of each host, or how it fails."""

    def __init__(self, action, folder="roles", **hosts):
        super().__init__(ActionModule, {}, action=action, connection="local", become_method="sudo")
        self.task._parent = Block()
        self.task._parent.connection = "ssh"
        self.hosts, self.ran_on, self.warnings = hosts, [], []
        self.task.get_path = lambda: f"{COLLECTION}/{folder}/main.yml:1"
        self.task.get_play = lambda: None
        self.terminal.warning = self.warnings.append
        self.plugin._templar, self.plugin._play_context = NoTemplates(), PlayContext()
        self.plugin._low_level_execute_command, self.plugin._execute_module = self._reach, self._run_module

    def _reach(self, *_arguments, **_options):
        if self.hosts.get(self.task.delegate_to) == DEAD:
            raise AnsibleConnectionFailure("no route")

    def _run_module(self, *_arguments, **_options):
        self._reach()
        self.ran_on.append(self.task.delegate_to)
        result = self.hosts.get(self.task.delegate_to or "here", {"checks": []})
        if result == DYING:
            raise AnsibleConnectionFailure("closed")
        return result


@pytest.mark.parametrize(
    ("variables", "order"),
    [
        ({"delegate_to": ""}, "localhost"),
        ({"delegate_to": ["bastion", "production", "prod1"]}, "bastion prod1 prod2"),
        ({"role_name": "drain", "drain_delegate_to": "stg3,stg1"}, "stg3 stg1"),
        ({"ansible_play_batch": ["stg1"]}, "stg2 stg3 stg1"),
        ({"drain_hosts": "192.0.2.2", "inventory": {"stg2": {"redis_ha_address": "192.0.2.2"}}}, "stg1 stg3 stg2"),
    ],
)
def test_delegate_hosts_keep_given_order_with_hosts_under_maintenance_last(task_vars, variables, order):
    assert delegates_of(NoTemplates(), task_vars(**variables)) == order.split()


@pytest.mark.parametrize("value", ["empty", [], {"a": 1}, True])
def test_delegate_to_value_naming_no_host_is_refused(task_vars, value):
    with pytest.raises(OptionError, match="redis_ha_delegate_to="):
        delegates_of(NoTemplates(), task_vars(value))


def test_fallback_delegate_uses_own_connection_settings_and_is_tried_first_afterwards(task_vars):
    own = {"ansible_host": "192.0.2.3", "ansible_port": 2222, "ansible_become": True, "ansible_ssh_retries": 3}
    variables, task = task_vars(inventory={"stg3": own}), RoleTask("failover", stg1=DEAD, stg2=BARE)
    assert "failed" not in task.run(**variables)
    connection = task.plugin._connection
    assert [connection.get_option(name) for name in ("host", "port", "reconnection_retries")] == ["192.0.2.3", 2222, 0]
    assert connection.become.name == "sudo"
    assert delegates_of(NoTemplates(), variables) == ["stg3", "stg1", "stg2"]


@pytest.mark.parametrize(("evaluated", "transport"), [("local", "local"), ("", "ssh"), (None, "ssh")])
def test_delegate_whose_connection_is_a_blank_template_gets_that_of_the_play(task_vars, evaluated, transport):
    task, template = RoleTask("failover", stg1=DEAD), "{{ own_connection }}"
    task.plugin._templar.template = lambda it: {"value": evaluated} if it == {"value": template} else it
    assert "failed" not in task.run(**task_vars(inventory={"stg2": {"ansible_connection": template}}))
    assert (task.ran_on, task.plugin._connection.transport) == (["stg2"], transport)


@pytest.mark.parametrize(
    ("action", "ran_on", "error"), [("failover", ["stg1"], "delegate_lost"), ("health_check", ["stg1", "stg2"], None)]
)
def test_only_read_only_module_is_retried_after_losing_delegate_host(task_vars, action, ran_on, error):
    task = RoleTask(action, stg1=DYING)
    assert (task.run(**task_vars()).get("error"), task.ran_on) == (error, ran_on)


@pytest.mark.parametrize(
    ("second", "error"),
    [(DEAD, "delegate_unavailable"), ({"rc": 127}, "delegate_unavailable"), (BARE, "library_missing")],
)
def test_task_fails_naming_all_delegate_hosts_if_none_is_usable(task_vars, second, error):
    result = RoleTask("failover", prod1=DEAD, prod2=second).run(**task_vars("production"))
    assert (result["error"], "prod1" in result["msg"], "prod2" in result["msg"]) == (error, True, True)
    assert "unreachable" not in result, "Ansible would skip the report"


@pytest.mark.parametrize(("hosts", "warnings"), [({}, 0), ({"stg2": DEAD}, 0), ({"stg2": DEAD, "stg3": BARE}, 1)])
def test_precheck_warns_without_usable_fallback_delegate_host(task_vars, hosts, warnings):
    task = RoleTask("health_check", **hosts)
    task.run(**task_vars(role_name="precheck"))
    assert (len(task.warnings), task.task.delegate_to) == (warnings, "stg1")


def test_auth_error_in_awx_points_to_credential_field(task_vars, monkeypatch):
    def said(**more):
        refused = {"failed": True, "error": "node_auth", "msg": GIVE}
        return RoleTask("failover", localhost=refused).run(**task_vars("", awx_job_id=7, **more))["msg"]

    monkeypatch.delenv("REDIS_PASSWORD", raising=False)
    assert 'attach a credential with "Password of the data nodes"' in said()
    assert "--limit staging" in said(inventory={"staging": {"redis_ha_redis_password": "x"}})
    monkeypatch.setenv("REDIS_PASSWORD", "x")
    assert 'correct "Password of the data nodes" in the credential' in said()


@pytest.mark.parametrize("job", [{}, {"awx_job_id": 7}])
def test_remedy_for_a_wrong_password_names_variables_only_outside_awx(task_vars, monkeypatch, job):
    monkeypatch.setenv("REDIS_PASSWORD", "x")
    remedy = CORRECT
    refused = {"failed": True, "error": "node_auth", "msg": f"NOAUTH. {remedy}", "checks": [{"remedy": remedy}]}
    result = RoleTask("failover", localhost=refused).run(**task_vars("", **job))
    assert (str([result["msg"], result["checks"]]).count("REDIS_PASSWORD"), result["msg"].count("In AWX")) == (
        (0, 1) if job else (2, 0)
    )


@pytest.mark.parametrize("error", ["library_missing", "library_too_old"])
def test_unusable_redis_py_is_blamed_on_the_image_only_inside_an_awx_job(task_vars, error):
    failed = {"failed": True, "error": error, "msg": "No redis-py."}

    def blames_image(*delegate, **job):
        result = RoleTask("failover", localhost=failed, stg1=failed).run(**task_vars(*delegate, **job))
        return "execution environment" in result["msg"]

    assert [blames_image("", awx_job_id=7), blames_image(""), blames_image("stg1", awx_job_id=7)] == [
        True,
        False,
        False,
    ]


def test_auth_error_explains_password_source(task_vars, monkeypatch):
    refused = {"failed": True, "error": "node_auth", "msg": GIVE}
    monkeypatch.delenv("REDIS_PASSWORD", raising=False)
    in_group = task_vars(inventory={"staging": {"redis_ha_redis_password": "x"}})
    assert "--limit staging" in RoleTask("failover", stg1=refused).run(**in_group)["msg"]
    ad_hoc = RoleTask("failover", "elsewhere", here=refused)
    assert "redis_ha_redis_password is set" in ad_hoc.run(**task_vars(redis_ha_redis_password="x"))["msg"]
    monkeypatch.setenv("REDIS_PASSWORD", "x")
    assert "REDIS_PASSWORD is set on the controller" in RoleTask("failover", stg1=refused).run(**task_vars())["msg"]


PLAYBOOK = {"redis_ha_playbook": "status"}


@pytest.mark.parametrize(
    ("general", "host", "exported", "variables", "fitting"),
    [
        (GIVE, "localhost", None, {}, "Export REDIS_PASSWORD, or set redis_ha_redis_password."),
        (GIVE, "localhost", "", {}, "REDIS_PASSWORD is empty: set it to the password."),
        (GIVE, "stg1", None, PLAYBOOK, "Set redis_ha_redis_password in group_vars/all, beside the inventory."),
        (CORRECT, "localhost", "x", {}, "Correct REDIS_PASSWORD. For an ACL user, also check redis_ha_redis_username."),
        (
            DROP,
            "localhost",
            "x",
            {},
            "No password is set there: unset REDIS_PASSWORD. If the others have one, set requirepass instead.",
        ),
        (
            DROP,
            "stg1",
            "x",
            {},
            "No password is set there: unset redis_ha_redis_password. If the others have one, set requirepass instead.",
        ),
        (
            hints.NAME_A_SENTINEL,
            "localhost",
            None,
            PLAYBOOK,
            "Name a Sentinel with -e sentinels=HOST:26379, or set redis_ha_sentinels in group_vars/all.",
        ),
        (
            hints.GIVE_PASSWORD.format(**hints.LOGIN_NAMES[hints.SENTINEL]),
            "localhost",
            None,
            {"awx_job_id": 7},
            'In AWX, attach a credential with "Password of the Sentinels" to the job template.',
        ),
        (hints.FOR_A_DRAIN, "localhost", None, {}, "(for a drain, drain_master_names)"),
        (hints.DELEGATE, "localhost", None, {}, "(redis_ha_delegate_to)"),
        (hints.CHECK_ADDRESS, "localhost", None, {}, hints.CHECK_ADDRESS),
        (hints.CHECK_ADDRESS, "stg1", None, {}, f"The module ran on stg1. {hints.CHECK_ADDRESS}"),
    ],
)
def test_remedy_fits_how_the_run_was_started(task_vars, monkeypatch, general, host, exported, variables, fitting):
    for name in ("REDIS_PASSWORD", "REDIS_SENTINEL_PASSWORD", "REDIS_SENTINELS"):
        monkeypatch.delenv(name, raising=False)
    if exported is not None:
        monkeypatch.setenv("REDIS_PASSWORD", exported)
    task = RoleTask("failover", **{host: {"failed": True, "msg": f"No. {general}", "remedy": general}})
    result = task.run(**task_vars(host, **variables))
    assert (result["msg"], result["remedy"], task.warnings) == (f"No. {fitting}", fitting, [])


@pytest.mark.parametrize(
    ("sentinels", "has_inventory", "is_named"),
    [("127.0.0.1:26379", True, True), ("127.0.0.1:26379", False, False), ("localhost,192.0.2.1", True, False)],
)
def test_refused_loopback_sentinel_names_the_delegate_if_there_are_other_hosts(
    task_vars, sentinels, has_inventory, is_named
):
    task = RoleTask("failover", localhost={"failed": True, "msg": hints.CHECK_ADDRESS})
    task.task.args = {"sentinels": sentinels}
    result = task.run(**task_vars("localhost", **({} if has_inventory else {"groups": {"all": []}})))
    assert ("set redis_ha_delegate_to" in result["msg"]) == is_named
