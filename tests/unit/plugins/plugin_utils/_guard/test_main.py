# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a role begins with: each word of the operator is in its options, or is refused."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model import hints
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._action.connection_hints import (
    ModuleContext,
    with_fitting_remedies,
)
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.main import Asked, GuardError, admit
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.request_line import understood
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.resolver import OptionError, Resolver

UNDEFINED = object()
NULL = "{{ none }}"
ROLES = {"rolling_maintenance": "rolling"}


def evaluated(raw):
    return list(map(evaluated, raw)) if isinstance(raw, list) else None if raw == NULL else raw


class Plain:
    """Variables without templates. tests/integration/roles/test_words.py has those of a real Ansible."""

    def __init__(self, extra, inventory, play=None):
        self.blank = frozenset(name for name, value in extra.items() if value in ("", None))
        self.extra = frozenset(extra) - self.blank
        self.play = play or {}
        self.all = {**inventory, **self.play, **{name: extra[name] for name in self.extra}}
        self.raw, self.in_inventory = self.all.get, inventory.get

    def value(self, name):
        if self.all.get(name) is UNDEFINED:
            raise OptionError(f"{name} is undefined")
        return evaluated(self.all.get(name))

    def is_set_by_the_play(self, name):
        return name in self.play

    def module_default(self, _module, _option):
        return None


def admitted(playbook="failover", inventory=None, **extra):
    return admit(Plain(extra, inventory or {}), Asked(ROLES.get(playbook, playbook), playbook, began_s=1000.0))


def options(playbook="failover", inventory=None, **extra):
    return admitted(playbook, inventory, **extra).roles["options"]


def refusal(playbook="failover", inventory=None, **extra):
    with pytest.raises(GuardError) as refused:
        admitted(playbook, inventory, **extra)
    assert str(refused.value).startswith("No server was contacted: ")
    return f"{refused.value.code} {refused.value}"


def test_role_variables_are_normalized_like_module_options():
    found = options(
        master_name="m\r", avoid="b, a:1", confirm="y", not_after="10m", failover_timeout="30", target="c 7"
    )
    assert {name: found[name] for name in ("master_name", "avoid", "confirm", "not_after", "timeout", "target")} == {
        "master_name": "m",
        "avoid": ["b", "a"],
        "confirm": True,
        "not_after": "1970-01-01T00:26:40Z",
        "timeout": 30.0,
        "target": "c:7",
    }
    assert options(failover_save_roles="t")["save_roles"] is True
    assert options("drain", drain_hosts="a", drain_targets={"m ": "b 7"})["targets"] == {"m": "b:7"}


@pytest.mark.parametrize(("default", "saves"), [(None, False), (False, False), (True, True), ("yes", True)])
def test_role_takes_save_roles_option_from_module_defaults_if_unset(monkeypatch, default, saves):
    monkeypatch.setattr(Plain, "module_default", lambda _self, _module, option: {"save_roles": default}.get(option))
    assert options()["save_roles"] is saves


def test_blank_extra_var_keeps_inventory_value():
    inventory = {"failover_avoid": ["a"], "precheck_waivers": "clocks", "report_title": "CHG1"}
    roles = admitted(inventory=inventory, avoid="", precheck_waivers="", report_title="").roles
    assert (roles["options"]["avoid"], roles["precheck"]["waivers"], roles["report"]) == (
        ["a"],
        ["clocks"],
        {"title": "CHG1"},
    )


def test_extra_var_overrides_inventory_with_or_without_role_prefix():
    inventory = {"failover_master_name": "old", "failover_min_sentinels": 3, "failover_max_lag_bytes": 5}
    found = options(inventory=inventory, master_name="new", min_sentinels="2", max_lag_bytes=10485760)
    assert (found["master_name"], found["min_sentinels"]) == ("new", 2)
    assert found["max_lag_bytes"] == 5, "the default answer of a survey says nothing"
    assert options(min_sentinels=2, failover_min_sentinels=3)["min_sentinels"] == 3


def test_precheck_and_postcheck_inherit_switchover_options():
    inventory = {"postcheck_max_lag_bytes": 7}
    roles = admitted(
        "failover",
        inventory,
        master_name="m",
        min_sentinels=2,
        waivers="clocks",
        precheck_waivers="quorum",
        accept_loss="yes",
    ).roles
    assert (roles["precheck"]["master_name"], roles["precheck"]["min_sentinels"]) == ("m", 2)
    assert roles["postcheck"]["max_lag_bytes"] == 7
    assert roles["options"]["waivers"] == ["clocks", "quorum"]
    assert roles["precheck"]["waivers"] == ["clocks", "quorum", "takeover_data"]
    assert roles["postcheck"]["waivers"] == ["clocks"]


@pytest.mark.parametrize(
    ("extra", "said"),
    [
        ({"avoid": ","}, "option_invalid avoid=',': it has separators but no entry"),
        ({"not_after": "0300"}, "option_invalid not_after='0300': a number with a leading zero"),
        ({"confirm": "maybe"}, "option_invalid confirm='maybe': write true or false"),
        ({"promotion": "me"}, "option_invalid promotion='me': write one of auto, program, sentinel"),
        ({"tls": "maybe"}, "option_invalid tls='maybe': write true or false"),
        ({"renamed_commands": "hidden"}, "option_invalid contacted: renamed_commands: write a mapping"),
        ({"min_sentinels": "two"}, "option_invalid min_sentinels='two': write a whole number"),
        ({"avoid": "a", "failover_avoid": "b"}, "option_invalid avoid and failover_avoid are one option"),
        (
            {"sentinels": "a", "redis_ha_sentinels": "b"},
            "option_invalid sentinels and redis_ha_sentinels are one option",
        ),
        ({"master_name": "a", "failover_master_name": "b"}, "option_invalid name different masters"),
        ({"sentinels": "redis://:pw@a:1"}, "option_invalid sentinels=********: it seems to contain a user, a password"),
        ({"avoid": "a,", "_raw_params": "b"}, "option_invalid and 'b' belongs to no variable"),
        ({"redis_password": "a", "_raw_params": "b"}, "option_invalid and a part belongs to no variable"),
        ({"tagret": "a:1", "avoid": ","}, "name_unknown did you mean target?"),
        ({"waivers": "clock"}, "name_unknown did you mean clocks?"),
        ({"redis_ha_avoid": "a"}, "name_unknown redis_ha_avoid is unknown"),
        (
            {"dry_run": "true"},
            "option_unsupported dry_run does not make this playbook a dry run; use --check",
        ),
        ({"drain_hosts": "a"}, "option_unsupported drain_hosts is not an option of the playbook failover"),
        ({"fail_on": "critical"}, "option_unsupported fail_on is not an option of the playbook failover"),
        ({"drain_not_after": 5}, "option_unsupported which has not_after and failover_not_after"),
    ],
)
def test_invalid_unknown_or_unsupported_variable_is_refused_with_explanation(extra, said):
    code, _blank, text = said.partition(" ")
    message = refusal(**extra)
    assert message.startswith(code)
    assert text in message


def test_blank_invalid_or_shadowed_sentinels_delegate_to_and_run_once_are_refused():
    with pytest.raises(GuardError, match="sentinels is blank"):
        admit(Plain({"sentinels": ""}, {}, {"sentinels": "a"}), Asked("failover", "failover"))
    assert "failover_delegate_to is blank" in refusal(inventory={"failover_delegate_to": "a"}, failover_delegate_to="")
    assert "failover_run_once='maybe': write true or false" in refusal(failover_run_once="maybe")
    assert "give failover_delegate_to instead" in refusal(
        inventory={"failover_delegate_to": "a"}, redis_ha_delegate_to="b"
    )


@pytest.mark.parametrize(
    "name", ["failover_expected_master", "avoid", "redis_ha_redis_password", "redis_ha_min_sentinels"]
)
def test_a_variable_that_is_set_but_undefined_is_refused(name):
    assert f"{name} is undefined" in refusal(inventory={name: UNDEFINED})


def test_unused_variable_may_have_undefined_template():
    assert options(inventory={"drain_hosts": UNDEFINED, "failover_target": UNDEFINED}, target="a:1")["target"] == "a:1"
    assert options(inventory={"redis_ha_master_name": UNDEFINED, "failover_master_name": "m"})["master_name"] == "m"


def test_unrelated_variables_are_accepted_if_no_op_or_in_redis_ha_other_variables():
    assert options(dry_run="no", drain_strategy="auto", drain_hosts="", rolling_give_back=False, master_name="m")
    assert options(noop=True, ttl=5, redis_ha_other_variables="noop ttl", master_name="m")


def test_read_only_playbook_accepts_options_of_other_playbooks():
    assert options("precheck", avoid="a", drain_hosts="a", dry_run=True, master_name="m")["master_name"] == "m"
    assert options("fleet", fleet_role="precheck", drain_hosts="a")
    assert "with fleet_role=failover" in refusal("fleet", fleet_role="failover", drain_hosts="a")


@pytest.mark.parametrize("playbook", ["rolling_maintenance", "move_back"])
@pytest.mark.parametrize("name", ["master_name", "redis_ha_master_name"])
def test_all_masters_playbook_warns_that_master_name_is_ignored(playbook, name):
    (warning,) = admitted(playbook, **{name: "m"}).warnings
    assert warning == f"The playbook {playbook} ignores {name}: the run is not limited to one master."
    assert admitted(playbook, {name: "m"}).warnings == ()


@pytest.mark.parametrize(
    ("extra", "inventory", "wanted"),
    [
        ({"failover_avoid": "own"}, {"avoid": "short"}, ["own"]),
        ({"avoid": "short"}, {"failover_avoid": "own"}, ["short"]),
        ({}, {"avoid": "short", "failover_avoid": "own"}, ["short"]),
        ({"avoid": None}, {"avoid": None, "failover_avoid": "own"}, ["own"]),
        ({"avoid": []}, {"failover_avoid": "own"}, []),
    ],
)
def test_extra_var_wins_over_inventory_and_unprefixed_inventory_name_over_prefixed(extra, inventory, wanted):
    assert options(inventory=inventory, **extra)["avoid"] == wanted


def in_own_play(inventory=None, role="failover", **extra):
    return admit(Plain(extra, inventory or {}), Asked(role))


def test_unprefixed_variables_are_ignored_in_custom_play():
    assert in_own_play({"avoid": "a"}).roles["options"]["avoid"] == []
    found = in_own_play(target="web", confirm="true")
    assert (found.roles["options"]["target"], found.roles["options"]["confirm"]) == ("", False)
    assert ["failover_target" in found.warnings[0], "failover_confirm" in found.warnings[1]] == [True, True]


@pytest.mark.parametrize(
    ("role", "name"), [("failover", "avoid"), ("failover", "expected_master"), ("drain", "not_after")]
)
def test_unprefixed_safety_option_in_custom_play_warns_with_correct_name(role, name):
    found = in_own_play({"drain_hosts": "a"}, role, **{name: "10m"})
    assert f"takes {role}_{name}" in found.ignored_guards[name]
    assert found.ignored_guards[name] in found.warnings[0]


@pytest.mark.parametrize(
    ("inventory", "extra"),
    [
        ({"failover_avoid": ["b"]}, {"avoid": "b"}),
        ({"failover_target": "target:1"}, {"target": "b"}),
        ({"redis_ha_other_variables": "avoid"}, {"avoid": "b"}),
        ({}, {"confirm": "false", "avoid": ""}),
        ({}, {"expected_master": "a:1", "redis_ha_precheck": {}}),
    ],
    ids=["same value", "named in the template", "declared", "asks for nothing", "exported by a pre-check"],
)
def test_unprefixed_variable_in_custom_play_does_not_warn_if_forwarded_or_harmless(inventory, extra):
    assert in_own_play(inventory, **extra).warnings == ()


def test_unrelated_client_libraries_value_is_ignored_in_inventory_but_refused_as_extra_var():
    assert options(inventory={"client_libraries": ["libpq-dev"]})["client_libraries"] == []
    assert options(inventory={"client_libraries": ["ioredis"]})["client_libraries"] == ["ioredis"]
    assert "client_libraries='libpq-dev'" in refusal(client_libraries="libpq-dev")


def test_the_commands_of_a_drill_are_kept_without_the_password():
    found = options("drill", redis_password="hush", drill_start_command="redis-cli -a hush ping")
    assert found["start_command"] == "redis-cli -a ******** ping"


def test_missing_required_option_is_refused_with_usage_hint():
    assert "drain_hosts is required: give it with -e drain_hosts=" in refusal("drain", drain_hosts=None)


def test_drain_is_limited_by_master_name_from_extra_vars_or_play_but_not_inventory():
    def masters(extra, inventory, play=None):
        variables = Plain({"drain_hosts": "a", **extra}, inventory, play)
        return admit(variables, Asked("drain", "drain")).roles["options"]["master_names"]

    assert masters({}, {"master_name": "m", "redis_ha_master_name": "m"}) == []
    assert masters({"master_name": "m"}, {}) == masters({"redis_ha_master_name": "m"}, {}) == ["m"]
    assert masters({}, {}, {"master_name": "m"}) == ["m"]
    assert "name different masters" in refusal("drain", drain_hosts="a", master_name="m", drain_master_names="n")


def test_safety_option_warns_on_template_yielding_null_but_not_on_literal_null():
    (warning,) = admitted(inventory={"failover_expected_master": NULL}).warnings
    assert warning.startswith("The template of failover_expected_master yields null")
    (warning,) = admitted(inventory={"failover_avoid": ["a", NULL]}).warnings
    assert warning.startswith("A template in failover_avoid yields null")
    assert admitted(inventory={"failover_avoid": None, "failover_target": NULL}, target="a:1").warnings == ()


def test_number_given_for_string_option_warns_without_revealing_password():
    password, title = admitted(report_title=5349, redis_password=4711, not_after=600, min_sentinels=2).warnings
    assert title.startswith("report_title should be text, but Ansible has read it as a number, 5349.")
    assert password.startswith("redis_password should be text, but Ansible has read it as a number. ")


def test_connection_uses_unprefixed_names_and_controller_tls_env_only_in_playbooks():
    variables = Plain({"sentinels": "a"}, {"redis_ha_sentinels": "b", "redis_ha_redis_password": 4711})
    assert Resolver(variables).connection({"REDIS_TLS": "yes"}) == {"sentinels": "b", "redis_password": "4711"}
    assert Resolver(variables, "failover").connection({"REDIS_TLS": "yes"}) == {
        "sentinels": "a",
        "redis_password": "4711",
        "connect_timeout": 3.0,
        "tls": "yes",
        "sentinel_tls": "yes",
        "validate_certs": True,
        "tls_check_hostname": True,
    }
    everyone = Plain({"sentinels": "a"}, {"__redis_ha_all_sentinels": ["a", "b"]})
    assert Resolver(everyone, "rolling_maintenance").connection({})["sentinels"] == ["a", "b"]


def test_validate_certs_false_warns_only_if_set_in_inventory():
    (warning,) = admitted(inventory={"validate_certs": False}).warnings
    assert warning.startswith("Certificates are not checked, because the inventory sets validate_certs to false")
    assert admitted(inventory={"validate_certs": True}).warnings == admitted(validate_certs=False).warnings == ()


def test_effective_options_are_summarized_in_one_line():
    defaults = options(master_name="mymaster")
    assert (
        understood(defaults, defaults) == "Options for mymaster: target not set; avoid not set; expected_master not set"
    )
    full = options(
        master_name="m", target="c:1", avoid="a b", expected_master="a:1", accept_loss="y", failover_timeout="9"
    )
    assert (
        understood(full, defaults)
        == "Options for m: target c:1; avoid a, b; expected_master a:1; accept_loss yes; timeout 9"
    )
    assert understood({**defaults, "prefer": ["a", "b"]}, defaults).endswith("; prefer a, b")
    drain = options("drain", drain_hosts="b, a", drain_targets={"m": "c:1"})
    assert understood(drain, options("drain", drain_hosts="a")) == "Options for the drain: hosts b, a; targets m=c:1"


def test_nodes_variable_is_used_by_recover_and_ignored_by_failover():
    assert options("recover", nodes="redis")["nodes"] == ["redis"]
    assert admitted(master_name="cache", nodes="a,b", notes="by hand").warnings == ()


@pytest.mark.parametrize(
    ("playbook", "asked"), [("cordon", {"cordon_hosts": "a"}), ("forget", {"forget_servers": "a"})]
)
def test_cordon_and_forget_ignore_generic_master_name_from_inventory(playbook, asked):
    inventory = {"redis_ha_master_name": "m", "master_name": "m"}
    assert options(playbook, inventory, **asked)["master_name"] == ""
    assert options(playbook, inventory, **asked, master_name="n")["master_name"] == "n"
    assert options(playbook, {**inventory, f"{playbook}_master_name": "o"}, **asked)["master_name"] == "o"


def test_unprefixed_state_and_servers_are_refused_only_by_cordon_and_forget():
    assert "which has cordon_state" in refusal("cordon", cordon_hosts="a", state="absent")
    assert "which has forget_servers" in refusal("forget", servers="a")
    assert not admitted(master_name="m", state="absent", servers="a").warnings
    assert options("forget", forget_servers="a b:1 [::1]:2")["servers"] == ["a", "b:1", "[::1]:2"]


def test_run_is_refused_unless_required_variables_are_given_as_extra_vars():
    given = {"redis_ha_required_variables": "env,ticket", "ticket": "1"}
    refused = refusal(inventory={"env": "production"}, **given)
    assert (refused.split()[0], "-e env=" in refused, "-e ticket=" in refused) == ("option_invalid", True, False)
    assert options(env="staging", master_name="m", **given)


@pytest.mark.parametrize(
    "name",
    [
        "vault_sentinel_password",
        "prod_sentinel_password",
        "sentinel_password_vault",
        "recovery_target",
        "cordon_hosts",
        "drain_host",
    ],
)
def test_unrelated_variable_with_similar_name_does_not_block_failover(name):
    assert options(inventory={name: "x"}) == options(**{name: "x"}) == options()


def test_misspelled_variable_of_running_role_is_refused():
    assert refusal("recover", {"recovery_target": "x"}).startswith("name_unknown")
    assert refusal("failover", {"precheck_waiver": "x"}).startswith("name_unknown")


def test_workflow_failback_targets_previous_master_and_ignores_survey_target():
    answers = {"target": "b:1", "master_name": "m"}
    moved = {"redis_ha_failover": {"master_name": "m", "old_master": "a:1"}}
    found = admitted("move_back", **answers, **moved)
    assert (found.roles["options"]["targets"], found.warnings) == ({"m": "a:1"}, ())
    assert options("move_back", move_back_targets={"n": "c:1"}, **moved)["targets"] == {"n": "c:1"}
    assert "target is not an option" in refusal("move_back", **answers)


@pytest.mark.parametrize(
    ("given", "unused", "remedy"),
    [
        ({"report_formats": "md"}, {"failover_report": False}, "write html or markdown, or both"),
        ({"postcheck_patience": -1}, {"failover_postcheck": False}, "write a number from 0 to 600"),
        ({"postcheck_marker_ttl": 0, "postcheck_marker": True}, {"postcheck_marker": False}, "from 1 to 3600"),
    ],
)
def test_invalid_report_or_postcheck_option_is_refused_before_switchover(given, unused, remedy):
    said = refusal(master_name="m", **given)
    assert said.startswith(f"option_invalid No server was contacted: {next(iter(given))}=")
    assert remedy in said
    assert options(master_name="m", **{**given, **unused})["master_name"] == "m"


@pytest.mark.parametrize("formats", ["html, markdown", ["markdown"], [], UNDEFINED])
def test_valid_empty_or_undefined_report_formats_are_accepted(formats):
    assert options(inventory={"report_formats": formats}, master_name="m")["master_name"] == "m"


@pytest.mark.parametrize(
    ("playbook", "name", "option"),
    [
        ("failover", "new_master", "target"),
        ("failover", "candidate", "target"),
        ("failover", "target_host", "target"),
        ("failover", "old_master", "expected_master"),
        ("failover", "exclude", "avoid"),
        ("recover", "suggested_target", "target"),
        ("drain", "new_master", "drain_targets"),
    ],
)
def test_extra_var_with_another_word_for_an_option_warns_and_names_the_option(playbook, name, option):
    (warning,) = admitted(playbook, {"drain_hosts": "a"}, **{name: "b:7"}).warnings
    assert warning.startswith(f"{name} is not an option, and is ignored: use {option}. ")


def test_new_master_in_own_play_warns_with_the_variable_of_the_role():
    (warning,) = admit(Plain({"new_master": "b:7"}, {"failover_master_name": "m"}), Asked("failover")).warnings
    assert "use failover_target." in warning


@pytest.mark.parametrize(
    ("inventory", "extra"),
    [
        ({"new_master": "b:7"}, {}),
        ({}, {"new_master": ""}),
        ({}, {"new_master": "b:7", "target": "b:7"}),
        ({}, {"new_master": "b:7", "redis_ha_other_variables": "new_master"}),
        ({}, {"new_master_dns_record": "redis", "before_tasks": "mine.yml"}),
    ],
)
def test_variable_that_is_not_meant_as_a_missing_option_gets_no_warning(inventory, extra):
    assert admitted(inventory=inventory, **extra).warnings == ()


def fitting(remedy, role):
    """A module's remedy, as the playbook of a role prints it."""
    context = ModuleContext("localhost", False, False, True, (), (), ["redis_ha_playbook"], lambda _: [], role=role)
    return with_fitting_remedies({"msg": remedy}, context)["msg"]


@pytest.mark.parametrize("role", ["failover", "drain", "move_back", "drill", "rolling"])
@pytest.mark.parametrize(
    ("remedy", "option", "value"),
    [(hints.ACCEPT_LOSS, "accept_loss", True), (hints.GO_UNCHECKED, "strategy", "coordinated")],
)
def test_variable_that_a_playbook_names_for_a_consent_reaches_the_module(role, remedy, option, value):
    *_, variable, _to, word = fitting(remedy, role).removesuffix(".").split()
    playbook = {"rolling": "rolling_maintenance"}.get(role, role)
    assert admitted(playbook, {"drain_hosts": "a"}, **{variable: word}).roles["move"][option] == value


def test_precheck_names_its_own_consents_and_takes_them():
    assert fitting(hints.ACCEPT_LOSS, "precheck").endswith("For this pre-check, add takeover_data to waivers.")
    assert fitting(hints.GO_UNCHECKED, "precheck").endswith("set precheck_strategy to coordinated.")
    found = options("precheck", waivers="takeover_data", precheck_strategy="coordinated")
    assert (found["waivers"], found["strategy"]) == (["takeover_data"], "coordinated")
