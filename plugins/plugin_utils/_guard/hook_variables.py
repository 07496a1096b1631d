# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds the variables that the user's hook tasks set on the host that ran a role on behalf of others.

Ansible keeps no list of them, so the variables before and after are compared.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible import constants

from .._common.variables import ROLE_RESULTS
from .inventory import Inventory
from .names import INTERNAL


def remember(task_vars: Mapping[str, Any], play: Any) -> None:
    """Save hashes of the hosts' variables before any hook runs, so that the hooks' changes can be found later.

    This covers the host that runs the role and the hosts that will get its results. The hashes go to files, because a
    task result would expose hashes of secrets.

    Hooks are the user's own task files, which a role runs before or after its work.
    """
    batch, leader = task_vars.get("__window_batch", {}), task_vars["inventory_hostname"]
    if not batch.get("has_hooks"):
        return
    for host in (leader, *_receivers(task_vars, leader)):
        # Unlike hostvars, this has the variables of the play.
        defined = list(map(str, Inventory(task_vars).variables(host, play=play)))
        _file_of(host).write_text(json.dumps({"digests": _digests(task_vars, host), "defined": defined}), "utf-8")


def note_changes(task_vars: Mapping[str, Any]) -> None:
    """Save which variables of each host are new or have changed since :func:`remember`.

    This must come before anything is copied, because a copy would look like a change by a hook.
    """
    for host in task_vars["ansible_play_batch"]:
        saved = _saved(host)
        if saved and "changed" not in saved:
            changed = [name for name, it in _digests(task_vars, host).items() if saved["digests"].get(name) != it]
            _file_of(host).write_text(json.dumps({**saved, "changed": changed}), "utf-8")


def set_by_hooks(task_vars: Mapping[str, Any], leader: str) -> dict[str, Any]:
    """Return the unevaluated variables that hooks set on ``leader``, the host that ran the role for this one.

    The current task copies them. A variable that a hook set host by host, with ``delegate_facts``, never replaces a
    value: the hook may have set ``false`` to ``false`` there, which does not show as a change.
    """
    omitted = _set_host_by_host(task_vars, leader)
    # With run_once, Ansible gives what the task sets to the whole batch.
    if not task_vars["__window_batch"]["is_once"]:
        omitted &= _defined_names(task_vars["inventory_hostname"])
    values = task_vars["hostvars"].raw_get(leader)
    return {name: values[name] for name in _changed_names(leader) if name not in omitted}


def set_for_some(task_vars: Mapping[str, Any], leader: str) -> list[tuple[str, str, Any]]:
    """Return (host, name, unevaluated value) for the hosts that :func:`set_by_hooks` would leave without a variable.

    For example, a hook sets ``role`` on ``leader``, and delegates another value to a second host. The task that copies
    to the whole batch must omit ``role``, but a third host that has no value still needs that of ``leader``.
    """
    if not task_vars["__window_batch"]["is_once"]:
        return []
    values, omitted = task_vars["hostvars"].raw_get(leader), _set_host_by_host(task_vars, leader)
    return [
        (host, name, values[name])
        for host in _receivers(task_vars, leader)
        for name in sorted(omitted - _defined_names(host))
    ]


def _receivers(task_vars: Mapping[str, Any], leader: str) -> list[str]:
    """List the other hosts that get the results of ``leader``."""
    batch = task_vars["__window_batch"]
    others = (host for host in task_vars["ansible_play_batch"] if host != leader)
    return [host for host in others if batch["is_once"] or batch["leaders"].get(host) == leader]


def _set_host_by_host(task_vars: Mapping[str, Any], leader: str) -> set[str]:
    """Return the variables that hooks have changed both on ``leader`` and on another host."""
    of_others = {name for host in _receivers(task_vars, leader) for name in _changed_names(host)}
    return of_others.intersection(_changed_names(leader))


def _changed_names(host: str) -> list[str]:
    return list(_saved(host).get("changed", ()))


def _defined_names(host: str) -> set[str]:
    return {*_saved(host).get("defined", ()), *_changed_names(host)}


def _saved(host: str) -> dict[str, Any]:
    return json.loads(_file_of(host).read_text("utf-8")) if _file_of(host).exists() else {}


def _digests(task_vars: Mapping[str, Any], host: str) -> dict[str, str]:
    """Map a host's variables to hashes for detecting changes. Variables that no task has set map to "".

    The hash includes the value's memory address, which is stable because every task is forked from one process. So
    setting an equal value again counts as a change, except for booleans and small numbers.
    """
    facts = Inventory(task_vars).set_by_tasks(host)
    return {
        str(name): _digest(json.dumps([id(facts[name]), facts[name]], default=id, skipkeys=True))
        if name in facts
        else ""
        for name in task_vars["hostvars"].raw_get(host)
        # Ansible's own variables say how to reach one host.
        if not (name in ROLE_RESULTS or INTERNAL.match(name) or name.startswith(("ansible_", "discovered_")))
    }


def _digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


def _file_of(host: str) -> Path:
    return Path(constants.DEFAULT_LOCAL_TMP, f"redis_ha_before_hooks_{_digest(host)}")
