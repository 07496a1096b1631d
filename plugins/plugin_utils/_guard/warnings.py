# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Warnings about option values that are valid, but probably not what the operator meant.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import contextlib
import re
from collections.abc import Collection, Iterator, Mapping
from datetime import date
from typing import Any

from ansible.module_utils.parsing.convert_bool import BOOLEANS_FALSE

from ...module_utils._ansible.connection_options import CONNECTION
from ...module_utils._input.lists import is_blank, is_sequence, trimmed
from .._common.text import listed
from . import catalog
from .resolver import OptionError, Resolver, is_secret

MASTER_NAME = ("master_name", "redis_ha_master_name")
GUARDS = frozenset(
    {"target", "avoid", "prefer", "expected_master", "not_after", "confirm", "hosts", "master_names", "sentinels"}
)
"""The options without which a run does more, or acts elsewhere, than the operator wanted."""
_GUARDS_OF_OURS = ("avoid", "expected_master", "not_after")
"""The safety options whose names a user's play is unlikely to use itself, unlike ``target`` or ``confirm``."""
_OTHER_NAMES = {
    "target": r"(new|next|planned|target)_(master|primary)|(suggested_)?target(_host|_node|_replica)?|candidate|promote",
    "expected_master": r"(old|current)_(master|primary)",
    "avoid": r"(avoid|exclude)(_hosts?)?",
}
"""Option -> what our results and other tools call it. These names are too unlike the option to count as typos."""


def asks_for_something(value: Any) -> bool:
    """Return whether a value is anything but blank, empty, false or ``auto``, so that ignoring it would matter."""
    if is_blank(value) or value in ([], {}):
        return False
    return trimmed(value).lower() not in {*map(str, BOOLEANS_FALSE), "auto"}


def warnings_of(resolver: Resolver, role: str, connects: bool) -> tuple[str, ...]:
    """Return warnings about variables that are valid but may not do what the user means, such as an empty template.

    Args:
        resolver: Finds the variables.
        role: The role; empty if there is none.
        connects: Whether the options of the connection are used.
    """
    rules = {f"{role}_{option}": (option, spec) for option, spec in catalog.own_specs(role).items()} if role else {}
    if connects:
        rules |= {f"redis_ha_{option}": (option, spec) for option, spec in CONNECTION.items()}
    guards = [variable for variable, (option, _rules) in rules.items() if option in GUARDS]
    rules |= {f"redis_ha_{option}": (option, spec) for option, spec in rules.values() if option == "master_name"}
    if role and "report" in catalog.ROLES[role].runs:
        rules |= {f"report_{option}": (option, spec) for option, spec in catalog.own_specs("report").items()}
    texts = [variable for variable, (option, spec) in rules.items() if _is_text(option, spec)]
    return (
        *(text for variable in guards for text in _empty_template_warnings(resolver, variable)),
        *(text for variable in texts for text in _non_string_warnings(resolver, variable)),
        *_unused_master_name(resolver),
        *(_unchecked_certificates(resolver) if connects else ()),
    )


def ignored_short_names(resolver: Resolver, role: str) -> Iterator[tuple[str, str]]:
    """Yield ``(warning, name)`` for each extra variable that a role ignores because it uses a playbook's short name.

    An example is ``-e avoid=db2`` where the role reads ``failover_avoid``. ``name`` is the short name if it is a safety
    option for which the role has no value; otherwise it is empty.
    """
    variables = resolver.variables
    playbook = next((name for name, its_role in catalog.CHANGING.items() if its_role == role), "precheck")
    others = set(listed(variables.value("redis_ha_other_variables")))
    if "redis_ha_precheck" in variables.extra:
        # A pre-check exports expected_master to every later job of its workflow.
        others.add("expected_master")
    for variable, short in catalog.short_names(playbook).items():
        names = (variable, f"{role}_{short}")
        if short in variables.extra - others and not any(
            re.search(rf"\b{short}\b", str(variables.raw(name))) for name in names
        ):
            with contextlib.suppress(OptionError):
                said, used = variables.value(short), [variables.value(name) for name in names]
                if asks_for_something(said) and not any(trimmed(said) in str(value) or said == value for value in used):
                    is_lacking = short in _GUARDS_OF_OURS and not any(map(asks_for_something, used))
                    yield (
                        f"{short} is an option only of the collection's playbooks, "
                        f"and the role {role} takes {variable}",
                        short if is_lacking else "",
                    )


def option_meant_by(name: str, options: Collection[str]) -> str:
    """Return which of ``options`` a variable seems to stand for, such as ``target`` for ``new_master``; or ""."""
    meant = next((option for option, names in _OTHER_NAMES.items() if re.fullmatch(names, name)), name)
    # A drain takes a target for each master.
    return next((option for option in (meant, f"{meant}s") if option in options), "")


def misnamed_options(resolver: Resolver, role: str, options: Mapping[str, Any]) -> Iterator[str]:
    """Yield a sentence for each extra variable that seems to stand for one of a role's ``options`` that is not set.

    This is no error, because a hook may use the variable.
    """
    variables, unset = resolver.variables, [option for option, value in options.items() if not value]
    for name in sorted(variables.extra - catalog.all_names() - {*listed(variables.value("redis_ha_other_variables"))}):
        if (option := option_meant_by(name, unset)).removesuffix("s") in _OTHER_NAMES:
            yield f"{name} is not an option, and is ignored: use {resolver.names(f'{role}_{option}')[0]}"


def _is_text(option: str, rules: Mapping[str, Any]) -> bool:
    return option != "not_after" and (rules["type"] in ("str", "path") or rules.get("elements") == "str")


def _empty_template_warnings(resolver: Resolver, variable: str) -> Iterator[str]:
    """Yield a warning if a variable's template, or an entry of its list, evaluates to null or an empty string.

    Both are treated alike, because up to ansible-core 2.18 a template turns null into an empty string.
    """
    for name in resolver.names(variable):
        written, value = str(resolver.variables.raw(name)), resolver.variables.value(name)
        # One role hands its options on to another as "{{ __ROLE_options.NAME }}".
        is_template = ("{{" in written or "{%" in written) and "omit" not in written and "{{ __" not in written
        if is_template and is_blank(value):
            yield f"The template of {name} yields null or an empty string, so {name} counts as not given."
        elif is_template and is_sequence(value) and any(map(is_blank, value)):
            yield f"A template in {name} yields null or an empty string. That entry is ignored."
        if not is_blank(value):
            return


def _non_string_warnings(resolver: Resolver, variable: str) -> Iterator[str]:
    """Yield a warning if YAML parsed a string option as a number, a boolean or a date.

    For example, 0012345 becomes 5349. From ansible-core 2.19 on, this happens even if AWX has quoted the value.
    """
    given = ((name, resolver.variables.raw(name)) for name in resolver.names(variable))
    name, raw = next(((name, raw) for name, raw in given if not is_blank(raw)), ("", None))
    if isinstance(raw, (int, float, date)):
        if isinstance(raw, bool):
            kind = "a boolean"
        elif isinstance(raw, date):
            kind = "a date"
        else:
            kind = "a number"
        yield (
            f"{name} should be text, but Ansible has read it as {kind}{'' if is_secret(name) else f', {raw}'}. "
            "If you wrote something else, quote it in YAML. If it comes from an AWX survey, set it in the inventory "
            "instead, or choose a value that contains a letter."
        )


def _unused_master_name(resolver: Resolver) -> Iterator[str]:
    """Yield a warning if ``master_name`` is an extra variable but the playbook is not limited to one master.

    This is not an error, because a shared variables file may set the name for other playbooks.
    """
    followed = catalog.followed(resolver.playbook) or MASTER_NAME
    for name in MASTER_NAME:
        if (
            name in resolver.variables.extra
            and name not in followed
            and "redis_ha_failover" not in resolver.variables.extra
        ):
            yield f"The playbook {resolver.playbook} ignores {name}: the run is not limited to one master."


def _unchecked_certificates(resolver: Resolver) -> Iterator[str]:
    """Yield a warning if the inventory sets ``validate_certs: false``.

    The setting turns off our certificate checks, although it may be meant for another program.
    """
    name, value = resolver.find("redis_ha_validate_certs")
    if name == "validate_certs" and not resolver.is_explicit(name) and not asks_for_something(value):
        yield (
            "Certificates are not checked, because the inventory sets validate_certs to false. If that is meant for "
            "another program, give -e validate_certs=true."
        )
