# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Adds hints to connection errors: where the module ran, and why a variable did not reach it.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Callable

from ...module_utils._ansible.connection_options import OPTIONS
from ...module_utils._model.abridged import abridged
from ...module_utils._state.access import MAY_NEED_TLS, SET_LOGIN

_OPTION_NAME_BY_ERROR_CODE = {
    "sentinel_unreachable": "sentinels",
    "sentinel_auth": "sentinel_password",
    "node_auth": "redis_password",
}
"""Error code -> the option whose absence causes it."""
_CREDENTIAL_FIELDS = {"sentinel_password": "Password of the Sentinels", "redis_password": "Password of the data nodes"}
"""Option -> the label of its field in the credential type of ``awx/vars/credential_types.yml``."""
_CAUSES_ON_THE_SERVER = ("it is in protected mode", MAY_NEED_TLS)
"""Errors of a server that was reached and has asked for no password, so that none of the hints applies."""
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
        is_awx_job: Whether AWX runs the play, so that passwords come from a credential.
    """

    host: str
    is_remote: bool
    becomes: bool
    reads_variables: bool
    given: Collection[str]
    exported: Collection[str]
    variables: Collection[str]
    owners: Callable[[Collection[str]], Sequence[str]]
    is_awx_job: bool = False


def hints(result: Mapping[str, Any], context: ModuleContext) -> list[str]:
    """Return hints on why a module could not reach the servers or log in; an empty list if there are none."""
    if any(cause in str(result.get("msg")) for cause in _CAUSES_ON_THE_SERVER):
        return []
    codes = _error_codes(result)
    missing = [
        option for code, option in _OPTION_NAME_BY_ERROR_CODE.items() if code in codes and option not in context.given
    ]
    found = list(filter(None, (_credential_hint(it, context) or _missing_option_hint(it, context) for it in missing)))
    if found or "sentinel_unreachable" not in codes or not context.reads_variables:
        return found
    if "sentinels" in missing and not context.is_remote and OPTIONS["sentinels"].environment not in context.exported:
        return [
            "No Sentinel was named. Give sentinels with -e or in the survey, "
            "or set redis_ha_sentinels in the inventory."
        ]
    if context.is_remote:
        return [f"The module ran on {context.host} (redis_ha_delegate_to), which must reach every Sentinel and node."]
    return [
        "The module ran on the controller. If the controller cannot reach the servers, set redis_ha_delegate_to to "
        "their inventory group."
    ]


def with_hints(result: dict[str, Any], sentences: Sequence[str]) -> dict[str, Any]:
    """Return ``result`` with ``sentences`` appended to its ``msg`` if it failed, and unchanged otherwise."""
    sentences = [it for it in sentences if it not in str(result.get("msg"))]
    if not sentences or not result.get("failed"):
        return result
    return {**result, "msg": " ".join([f"{str(result.get('msg', '')).rstrip('.')}.", *sentences])}


def for_awx(result: dict[str, Any], context: ModuleContext) -> dict[str, Any]:
    """Return ``result`` with remedies that work in AWX, where passwords are in a credential and redis-py in an image."""
    if not context.is_awx_job or context.is_remote:
        return result
    if fault := _REDIS_PY_FAULTS.get(str(result.get("error"))):
        message = f"redis-py {fault} in the execution environment of this job. {_BUILD_IMAGE}"
        return {**result, "msg": message, "remedy": _BUILD_IMAGE}
    for option in _CREDENTIAL_FIELDS:
        remedy = SET_LOGIN.format(user=option.replace("password", "username"), password=option)
        if option not in context.given and remedy in str(result) and (hint := _credential_hint(option, context)):
            result = _replaced(result, remedy, hint)
    return result


def _replaced(value: Any, old: str, new: str) -> Any:
    """Replace a sentence wherever a result has it: in its message, its checks and its masters."""
    if isinstance(value, Mapping):
        return {key: _replaced(part, old, new) for key, part in value.items()}
    if isinstance(value, list):
        return [_replaced(part, old, new) for part in value]
    return value.replace(old, new) if isinstance(value, str) and old in value else value


def _error_codes(result: Mapping[str, Any]) -> set[str]:
    """Collect the error code of a module's result, and those of the nodes and Sentinels that the result lists.

    ``sentinel_unreachable`` is dropped if another Sentinel has reported the master.
    """
    masters = result.get("masters")
    parts = [result, *(masters.values() if isinstance(masters, Mapping) else ())]
    views = [part.get("snapshot") or (part.get("details") or {}).get("topology") or part for part in parts]
    servers = [
        (kind, server)
        for view in views
        for kind in ("node", "sentinel")
        for server in _server_rows(view.get(f"{kind}s"))
    ]
    codes = {str(result.get("error")), *(f"{kind}_{server.get('error_code')}" for kind, server in servers)}
    has_answer = any(view.get("master") or view.get("old_master") for view in views)
    return codes - {"sentinel_unreachable"} if has_answer else codes


def _server_rows(value: Any) -> list[Mapping[str, Any]]:
    """Return the dictionaries in a result's ``nodes`` or ``sentinels``; ``[]`` if it has a count or plain addresses."""
    return [row for row in value if isinstance(row, Mapping)] if isinstance(value, list) else []


def _credential_hint(option: str, context: ModuleContext) -> str:
    """Name the field of the AWX credential for a password; empty if the password cannot come from there."""
    field = _CREDENTIAL_FIELDS.get(option)
    if not (field and context.is_awx_job and context.reads_variables) or context.is_remote or context.becomes:
        return ""
    if OPTIONS[option].environment in context.exported:
        return (
            f'In AWX, correct "{field}" in the credential of the job template, and check the user there. '
            "Leave both empty if the server requires no login."
        )
    if context.owners((f"redis_ha_{option}", option)):
        return ""
    return f'In AWX, attach a credential with "{field}" to the job template.'


def _missing_option_hint(option: str, context: ModuleContext) -> str:
    variable, exported = f"redis_ha_{option}", OPTIONS[option].environment
    if exported in context.exported:
        if not context.is_remote and not context.becomes:
            return f"The password came from the environment variable {exported}." * option.endswith("password")
        where = f"on {context.host}" if context.is_remote else "under become"
        return (
            f"{exported} is set on the controller, but does not reach a module that runs {where}. "
            f"Set {variable if context.reads_variables else option} in a vault, or with the lookup ansible.builtin.env."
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
    if option.endswith("password") and "redis_ha_playbook" in context.variables:
        return (
            f"{variable} is not set for this run. The playbook reads the variables of the group all, or of the hosts "
            "that --limit selects. Put group_vars beside the inventory: those beside an importing playbook are not "
            "read."
        )
    return ""
