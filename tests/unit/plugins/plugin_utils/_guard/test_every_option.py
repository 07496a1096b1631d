# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Each playbook that changes something reads every option of its own, and refuses those of the others."""

from __future__ import annotations

import re

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard import catalog
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.main import Asked, GuardError, admit
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.names import DRY_RUN, RESERVED_BY_ANSIBLE
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.options import READ_LATE
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.warnings import MASTER_NAME
from unit.plugins.plugin_utils._guard.test_main import Plain

NOBODY = "127.0.0.1:1"
ACTING = [*((name, "") for name in catalog.CHANGING if name != "fleet"), ("fleet", "failover"), ("fleet", "drain")]
EXAMPLES = {
    **dict.fromkeys(("target", "expected_master"), "127.0.0.9:1"),
    "waivers": ["clocks"],
    "excused": ["127.0.0.9:1"],
    "targets": {"m": "127.0.0.9:1"},
    "not_after": "2031-01-01T00:00:00Z",
}


def unusual(option, rules):
    """A value that an option may have, and that is not its default."""
    if option in EXAMPLES:
        return EXAMPLES[option]
    if "choices" in rules:
        return rules["choices"][-1] if rules["type"] == "str" else rules["choices"][-1:]
    by_type = {"bool": not rules.get("default"), "int": 7, "float": 7.0, "list": ["other"], "dict": {"a": "b"}}
    return by_type.get(rules["type"], "other")


def needed(playbook, fleet_role):
    acting = fleet_role or catalog.CHANGING[playbook]
    required = {name: unusual("", rules) for name, rules in catalog.specs(acting).items() if rules.get("required")}
    return {"sentinels": NOBODY, **required, **({"fleet_role": fleet_role} if fleet_role else {})}


def own_options(playbook, fleet_role, by_short_names):
    """Return the variables that set every option, and the value that the guard must return for each part and option."""
    role = fleet_role or catalog.CHANGING[playbook]
    short, followed = catalog.short_names(playbook), catalog.followed(playbook, fleet_role)
    parts = {"options": role, **{inner: inner for inner in catalog.ROLES[role].runs if inner.endswith("check")}}
    answers = {name: value for name, value in needed(playbook, fleet_role).items() if not name.endswith("master_name")}
    wanted = {}
    for part, owner in parts.items():
        for option, rules in catalog.own_specs(owner).items():
            name = f"{owner}_{option}"
            if by_short_names:
                name = short.get(name) or short.get(f"redis_ha_{option}", name)
            if name in followed and option not in READ_LATE:
                answers[name] = wanted[part, option] = unusual(option, rules)
    return answers, wanted


def assert_all_are_read(wanted, read):
    for (part, option), value in wanted.items():
        assert read[part][option] == value or (option == "waivers" and set(value) <= set(read[part][option])), option


@pytest.mark.parametrize(("playbook", "fleet_role"), ACTING)
def test_playbook_refuses_every_option_it_does_not_support(playbook, fleet_role):
    everything = catalog.role_variables() | catalog.MODULE_OPTIONS | {*catalog.short_names().values(), *DRY_RUN}
    foreign = everything - catalog.followed(playbook, fleet_role) - RESERVED_BY_ANSIBLE.keys() - set(MASTER_NAME)
    # Released playbooks run with a site's own variables of these names.
    foreign -= {"nodes", *(name for name in foreign if name.startswith(("cordon_", "forget_", "recover_")))}
    rules = {name: rules for role in catalog.ROLES for name, rules in catalog.specs(role).items()}
    # These are the short names of other playbooks' variables.
    rules |= {short: rules[name] for name, short in catalog.short_names().items() if name in rules}
    answers = {name: unusual("", {"type": "str", **rules.get(name, {}), "default": False}) for name in foreign}
    with pytest.raises(GuardError) as refused:
        admit(Plain({**answers, **needed(playbook, fleet_role)}, {}), Asked(catalog.CHANGING[playbook], playbook))
    message = str(refused.value)
    assert message.startswith("No server was contacted: "), message
    assert [name for name in foreign if not re.search(rf"[:;?] {name} (is not an option|does not make)", message)] == []


@pytest.mark.parametrize(("playbook", "fleet_role"), ACTING)
@pytest.mark.parametrize("by_short_names", [False, True], ids=["own names", "short names"])
def test_guard_returns_every_option_that_the_playbook_supports(playbook, fleet_role, by_short_names):
    answers, wanted = own_options(playbook, fleet_role, by_short_names)
    read = admit(Plain(answers, {}), Asked(fleet_role or catalog.CHANGING[playbook], playbook))
    assert_all_are_read(wanted, read.roles)


@pytest.mark.parametrize(("playbook", "fleet_role"), ACTING)
@pytest.mark.parametrize("blank", ["", None])
def test_blank_answer_counts_as_unset(playbook, fleet_role, blank):
    """From ansible-core 2.19 on, a blank answer of a survey is null."""
    asked, given = Asked(fleet_role or catalog.CHANGING[playbook], playbook), needed(playbook, fleet_role)
    answers, _wanted = own_options(playbook, fleet_role, by_short_names=False)
    unset = admit(Plain(given, {}), asked)
    assert admit(Plain({**dict.fromkeys(answers, blank), **given}, {}), asked).roles == unset.roles
