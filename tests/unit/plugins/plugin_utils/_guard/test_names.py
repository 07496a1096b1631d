# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A misspelt name is refused, and the refusal says which name was meant. Names that belong to somebody else are left alone."""

from __future__ import annotations

import itertools
import string
from collections.abc import Iterator

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.registry import CHECKS
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._common.spelling import (
    is_one_typo,
    misspelt_host,
    nearest,
)
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._common.text import listed
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.catalog import role_variables, short_names
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.names import (
    RESERVED_BY_ANSIBLE,
    ROLE_RESULTS,
    Known,
    examine,
    refusal,
    refusal_of_module_defaults,
    unknown_waivers,
)
from unit.untraced import untraced

ROLE_NAMES = role_variables()
PLAIN = frozenset(short_names().values())
KNOWN = Known(ROLE_NAMES, PLAIN)


def typing_errors(name: str) -> Iterator[str]:
    """Every name that one typing error makes: a letter is missing, two are swapped, one is wrong, or one is too many."""
    for place in range(len(name)):
        yield name[:place] + name[place + 1 :]
        if place + 1 < len(name):
            yield name[:place] + name[place + 1] + name[place] + name[place + 2 :]
        for letter in string.ascii_lowercase + "_":
            yield name[:place] + letter + name[place + 1 :]
    for place in range(len(name) + 1):
        for letter in string.ascii_lowercase + "_":
            yield name[:place] + letter + name[place:]


def errors_in(names: frozenset[str]) -> list[tuple[str, str]]:
    right = ROLE_NAMES | PLAIN | RESERVED_BY_ANSIBLE.keys()
    return sorted({(typed, name) for name in names for typed in typing_errors(name) if typed not in right})


def test_every_single_typo_of_playbook_option_is_refused_in_extra_vars() -> None:
    cases = errors_in(PLAIN)
    assert len(cases) >= 300
    accepted = untraced(lambda: [typed for typed, _name in cases if not examine([], {typed}, KNOWN).refused])
    assert not accepted


def test_typos_of_role_variables_are_refused_even_outside_extra_vars() -> None:
    cases = errors_in(ROLE_NAMES)
    assert len(cases) >= 300
    known = Known(ROLE_NAMES)
    accepted = untraced(lambda: [typed for typed, _name in cases[::7] if not examine({typed}, [], known).refused])
    assert not accepted


def test_typo_error_suggests_intended_variable_name() -> None:
    for typed, meant in (
        ("avoidd", "avoid"),
        ("tagret", "target"),
        ("expected_mater", "expected_master"),
        ("sentinel", "sentinels"),
    ):
        assert examine([], {typed}, KNOWN).refused == (f"{typed} is unknown; did you mean {meant}?",)
    for typed, meant in (
        ("failover_stratgy", "failover_strategy"),
        ("redis_ha_master", "redis_ha_master_name"),
        ("fialover_target", "failover_target"),
    ):
        assert examine({typed}, [], Known(ROLE_NAMES)).refused == (f"{typed} is unknown; did you mean {meant}?",)


@pytest.mark.parametrize(
    "name",
    [
        *("change", "veto", "vip", "upgraded", "inventory_hostname", "groups", "item"),
        *("ansible_host", "awx_job_id", "tower_user_name", "awx_setup_image"),
        *("redis_ha_failover", "redis_ha_precheck", "redis_ha_status"),
    ],
)
def test_unrelated_variables_and_workflow_artifacts_are_accepted_without_warning(name: str) -> None:
    found = examine({name}, {name}, KNOWN)
    assert not found.refused
    assert not found.warnings


@pytest.mark.parametrize("name", sorted(ROLE_NAMES | PLAIN))
def test_every_valid_variable_name_is_accepted(name: str) -> None:
    assert not examine({name}, {name}, KNOWN).refused


def test_typo_of_unprefixed_option_outside_extra_vars_only_warns() -> None:
    found = examine({"tagret"}, [], KNOWN)
    assert not found.refused
    assert found.warnings == ("The variable tagret is not used by this collection. Did you mean target?",)
    assert examine({"tagret"}, {"tagret"}, Known(ROLE_NAMES)) == examine([], [], KNOWN), "a play of somebody else"


def test_ignored_module_defaults_error_names_role_variables_to_set() -> None:
    said = refusal_of_module_defaults({"tls", "sentinels"})
    assert "module_defaults of the play set sentinels, tls, which" in said
    assert said.endswith("Set redis_ha_sentinels, redis_ha_tls, too.")


@pytest.mark.parametrize("name", ["report_recipient", "failover_of_the_database", "drain_pipe", "redis_ha_enabled"])
def test_unrelated_variable_with_role_prefix_only_warns(name: str) -> None:
    for extra in ((), (name,)):
        found = examine({name}, extra, Known(ROLE_NAMES))
        assert not found.refused
        assert found.warnings[0].startswith(
            f"The variable {name} is not used by this collection. If it belongs to something else, put"
        )


def test_variable_declared_as_unrelated_is_not_refused_as_typo() -> None:
    others = Known(ROLE_NAMES, PLAIN, frozenset({"failover_timeout_ms", "targets"}))
    assert not examine({"failover_timeout_ms"}, {"targets"}, others).refused
    assert examine({"failover_timeout_ms"}, {"targets"}, KNOWN).refused == (
        "failover_timeout_ms is unknown; did you mean failover_timeout?",
        "targets is unknown; did you mean target?",
    )


@pytest.mark.parametrize("name", [*sorted(ROLE_RESULTS), "__failover_ask", "__report_time", "__precheck_waivers"])
def test_role_result_variable_is_refused_only_as_extra_var(name: str) -> None:
    assert examine([], {name}, KNOWN).refused == (
        f"{name} is set by the roles themselves, and cannot be an extra variable",
    )
    assert not examine({name}, [], KNOWN).refused


@pytest.mark.parametrize(("name", "meant"), sorted(RESERVED_BY_ANSIBLE.items()))
def test_ansible_reserved_name_as_extra_var_is_refused_with_alternative(name: str, meant: str) -> None:
    assert examine([], {name}, KNOWN).refused == (f"{name} is reserved by Ansible; use {meant}",)
    assert not examine({name}, [], KNOWN).refused


@pytest.mark.parametrize(
    ("typed", "meant", "expected"),
    [
        ("avoid", "avoid", False),
        ("avoidd", "avoid", True),
        ("avid", "avoid", True),
        ("aviod", "avoid", True),
        ("avoix", "avoid", True),
        ("vaodi", "avoid", False),
        ("", "a", True),
        ("", "ab", False),
        ("ab", "ba", True),
    ],
)
def test_single_typo_detection_is_symmetric(typed: str, meant: str, expected: bool) -> None:
    assert {is_one_typo(*pair) for pair in itertools.permutations((typed, meant))} == {expected}


def test_no_name_is_suggested_without_close_match() -> None:
    assert nearest("veto", PLAIN) == ""
    assert nearest("tagret", []) == ""


def test_waiver_of_unknown_check_is_refused() -> None:
    assert unknown_waivers(["known_replicas", "no_tilt"]) == ()
    assert unknown_waivers(["known_replica"]) == (
        "the waiver known_replica is not the name of a check; did you mean known_replicas?",
    )
    assert unknown_waivers(["zzz"]) == ("the waiver zzz is not the name of a check",)
    wrong = {typed for name in CHECKS for typed in typing_errors(name)} - set(CHECKS)
    assert all(unknown_waivers([typed]) for typed in sorted(wrong)[::50])


@pytest.mark.parametrize(
    ("value", "expected"),
    [(["a", " b "], ("a", "b")), ("a, b,,", ("a", "b")), ("", ()), (None, ()), ([], ()), (["", "a"], ("a",))],
)
def test_list_option_accepts_comma_separated_string(value: object, expected: tuple[str, ...]) -> None:
    assert listed(value) == expected


def test_unknown_variable_error_says_no_server_was_contacted() -> None:
    said = refusal(["avoidd is unknown; did you mean avoid?"])
    assert said.startswith("No server was contacted: avoidd is unknown; did you mean avoid? If a name belongs to")


@pytest.mark.parametrize(
    ("typed", "meant"),
    [("reids-2", "redis-2"), ("db", "db.example"), ("redis-2", ""), ("redis-master", ""), ("192.0.2.2", "")],
)
def test_nearest_host_is_named_only_for_a_name_that_the_inventory_nearly_has(typed: str, meant: str) -> None:
    said = misspelt_host(typed, ["redis-1", "redis-2", "db.example", "192.0.2.1"])
    assert said == (meant and f"The inventory has no host {typed}; the nearest name is {meant}.")
