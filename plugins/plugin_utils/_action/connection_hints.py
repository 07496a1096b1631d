# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Fits the remedies of connection errors and refusals to the way in which the run was started, which a module cannot see.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Callable

from ...module_utils._ansible.connection_options import OPTIONS
from ...module_utils._model import hints
from ...module_utils._model.abridged import abridged
from .._guard import catalog

_CREDENTIAL_FIELDS = {"sentinel_password": "Password of the Sentinels", "redis_password": "Password of the data nodes"}
"""Option -> the label of its field in the credential type of ``awx/vars/credential_types.yml``."""
_REDIS_PY_FAULTS = {"library_missing": "cannot be imported", "library_too_old": "is too old"}
_BUILD_IMAGE = (
    "Build an image from awx/execution-environment.yml, and choose it in the job template (docs/guides/awx.md). "
    "If the job already uses that image, check which Python runs the module."
)


@dataclass(frozen=True)
class ModuleContext:
    """The host on which a module ran, and the options and variables that were available.

    Attributes:
        reads_variables: Whether a role or playbook has passed the ``redis_ha_`` variables as options.
        given: The options of the module.
        exported: The controller's environment variables.
        variables: The variables of the task.
        owners: Returns the groups, except ``all``, that set one of some variables.
        has_inventory: Whether the inventory has a host besides localhost.
        is_awx_job: Whether AWX runs the play, so that passwords come from a credential.
        asks_loopback: Whether the Sentinels are given as localhost, which is another machine on each host.
        role: The role that the play has called.
        attaches: Whether the task attaches a server, for which a role has its own ``accept_loss``.
    """

    host: str
    is_remote: bool
    becomes: bool
    reads_variables: bool
    given: Collection[str]
    exported: Collection[str]
    variables: Collection[str]
    owners: Callable[[Collection[str]], Sequence[str]]
    has_inventory: bool = False
    is_awx_job: bool = False
    asks_loopback: bool = False
    role: str = ""
    attaches: bool = False

    @property
    def sees_environment(self) -> bool:
        """Whether the controller's environment variables reach the module."""
        return not self.is_remote and not self.becomes

    def name_of(self, option: str) -> str:
        return f"redis_ha_{option}" if self.reads_variables else option


def with_fitting_remedies(result: dict[str, Any], context: ModuleContext) -> dict[str, Any]:
    """Return ``result`` with each general sentence of advice replaced by the one that works for this run."""
    if context.is_awx_job and not context.is_remote and (fault := _REDIS_PY_FAULTS.get(str(result.get("error")))):
        message = f"redis-py {fault} in the execution environment of this job. {_BUILD_IMAGE}"
        return {**result, "msg": message, "remedy": _BUILD_IMAGE}
    for general, sentence in _consents(str(result), context):
        result = _replaced(result, general, sentence)
    for general, sentence in dict(_fitting_sentences(str(result), context)).items():
        result = _replaced(result, general, sentence)
    return result


def _fitting_sentences(text: str, context: ModuleContext) -> Iterator[tuple[str, str]]:
    """Yield each general sentence that ``text`` has, with its replacement."""
    if hints.NAME_A_SENTINEL in text:
        yield hints.NAME_A_SENTINEL, _why_not_passed("sentinels", context) or _how_to_name_sentinels(context)
    if hints.DELEGATE in text:
        yield hints.DELEGATE, f"({context.name_of('delegate_to')})"
    if hints.FOR_A_DRAIN in text and context.reads_variables:
        yield hints.FOR_A_DRAIN, "(for a drain, drain_master_names)"
    if hints.CHECK_ADDRESS in text and (where := _where_it_ran(context)):
        yield hints.CHECK_ADDRESS, f"{where} {hints.CHECK_ADDRESS}"
    for names in hints.LOGIN_NAMES.values():
        for template in (hints.GIVE_PASSWORD, hints.CORRECT_PASSWORD, hints.DROP_PASSWORD):
            if (general := template.format(**names)) in text:
                yield general, _credential_hint(names["option"], context) or _login_hint(template, names, context)


def _consents(text: str, context: ModuleContext) -> Iterator[tuple[str, str]]:
    """Yield each sentence of ``text`` that names a consent, and the same with the role's variable for that option."""
    if not context.reads_variables or context.role not in catalog.ROLES:
        return
    short = catalog.short_names() if "redis_ha_playbook" in context.variables else {}
    waivers = short.get("redis_ha_waivers", "redis_ha_waivers")
    sentences = {hints.TO_WAIVERS: f" to {waivers}."}
    names = {} if context.attaches else catalog.ROLES[context.role].move
    for option, general in (("accept_loss", hints.ACCEPT_LOSS), ("strategy", hints.GO_UNCHECKED)):
        variable = f"{context.role}_{names.get(option, option)}"
        sentences[general] = general.replace(option, short.get(variable, variable))
    if context.role == "precheck":
        sentences[hints.ACCEPT_LOSS] = f"{hints.ACCEPT_LOSS} For this pre-check, add takeover_data to {waivers}."
    yield from ((general, sentence) for general, sentence in sentences.items() if general in text)


def _where_it_ran(context: ModuleContext) -> str:
    """Say on which host the module ran, if that may be why it reached no Sentinel; otherwise return ""."""
    if context.is_remote:
        return f"The module ran on {context.host}."
    if context.asks_loopback and context.has_inventory:
        return (
            f"The module ran on the controller: to ask another host's Sentinel, set {context.name_of('delegate_to')}."
        )
    return ""


def _replaced(value: Any, old: str, new: str) -> Any:
    """Replace a sentence wherever a result has it: in its message, its checks and its masters."""
    if isinstance(value, Mapping):
        return {key: _replaced(part, old, new) for key, part in value.items()}
    if isinstance(value, list):
        return [_replaced(part, old, new) for part in value]
    return value.replace(old, new) if isinstance(value, str) and old in value else value


def _how_to_name_sentinels(context: ModuleContext) -> str:
    if "redis_ha_playbook" not in context.variables or not context.reads_variables:
        return f"Set {context.name_of('sentinels')} to the address of a Sentinel, as HOST:26379."
    how = "in the survey" if context.is_awx_job else "with -e sentinels=HOST:26379"
    if context.has_inventory:
        return f"Name a Sentinel {how}, or set redis_ha_sentinels in group_vars/all."
    return f"Name a Sentinel {how}."


def _login_hint(template: str, names: Mapping[str, str], context: ModuleContext) -> str:
    option, exported = names["option"], names["exported"]
    variable = context.name_of(option)
    is_exported = option not in context.given and exported in context.exported and context.sees_environment
    source = exported if is_exported else variable
    if template == hints.DROP_PASSWORD:
        return f"No password is set there: unset {source}. If the others have one, set requirepass instead."
    if template == hints.CORRECT_PASSWORD:
        return f"Correct {source}. For an ACL user, also check {context.name_of(names['user'])}."
    if option in context.given or is_exported:
        return f"{source} is empty: set it to the password."
    is_playbook = context.reads_variables and "redis_ha_playbook" in context.variables
    where = " in group_vars/all, beside the inventory" if is_playbook and context.has_inventory else ""
    first = f"Export {exported}, or set" if context.sees_environment else "Set"
    return _why_not_passed(option, context) or f"{first} {variable}{where}."


def _credential_hint(option: str, context: ModuleContext) -> str:
    """Name the field of the AWX credential for a password; empty if the password cannot come from there."""
    field = _CREDENTIAL_FIELDS[option]
    if not (context.is_awx_job and context.reads_variables and context.sees_environment) or option in context.given:
        return ""
    if OPTIONS[option].environment in context.exported:
        return (
            f'In AWX, correct "{field}" in the credential of the job template, and check the user there. '
            "Leave both empty if the server requires no login."
        )
    if context.owners((f"redis_ha_{option}", option)):
        return ""
    return f'In AWX, attach a credential with "{field}" to the job template.'


def _why_not_passed(option: str, context: ModuleContext) -> str:
    """Explain why an option that the user has set somewhere did not reach the module; empty if it is set nowhere."""
    variable, exported = f"redis_ha_{option}", OPTIONS[option].environment
    if exported in context.exported and not context.sees_environment:
        where = f"on {context.host}" if context.is_remote else "under become"
        return (
            f"{exported} is set on the controller, but does not reach a module that runs {where}. "
            f"Set {context.name_of(option)} in a vault, or with the lookup ansible.builtin.env."
        )
    if not context.reads_variables:
        name = next((name for name in (variable, option) if name in context.variables), "")
        return name and (
            f"{name} is set, but a module reads no variables. Pass the variable in the option {option}, or use a "
            "playbook of the collection."
        )
    if groups := context.owners((variable, option)):
        return (
            f"{variable} is set for the hosts of {abridged(groups)}, but not for this run. Select them, "
            f"as with --limit {groups[0]}."
        )
    return ""
