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


def remember(task_vars: Mapping[str, Any]) -> None:
    """Save hashes of the hosts' variables before any hook runs, so that the hooks' changes can be found later.

    This covers the host that runs the role and the hosts that will get its results. The hashes go to files, because a
    task result would expose hashes of secrets.

    Hooks are the user's own task files, which a role runs before or after its work.
    """
    batch, leader = task_vars.get("__window_batch", {}), task_vars["inventory_hostname"]
    if not batch.get("has_hooks"):
        return
    for host in task_vars["ansible_play_batch"]:
        if batch["is_once"] or batch["leaders"].get(host) == leader:
            _file_of(host).write_text(json.dumps(_digests(task_vars, host)), "utf-8")


def set_by_hooks(task_vars: Mapping[str, Any], leader: str) -> dict[str, Any]:
    """Return the unevaluated variables that hooks set on ``leader``, the host that ran the role for this one.

    The current task copies them. A variable that a hook set separately for each host, with ``delegate_facts``, is
    omitted.
    """
    # With run_once, Ansible gives what the task sets to the whole batch.
    is_once = task_vars["__window_batch"]["is_once"]
    receivers = task_vars["ansible_play_batch"] if is_once else [task_vars["inventory_hostname"]]
    per_host = {name for host in receivers if host != leader for name in _changed_names(task_vars, host)}
    values = task_vars["hostvars"].raw_get(leader)
    return {name: values[name] for name in _changed_names(task_vars, leader) if name not in per_host}


def set_for_some(task_vars: Mapping[str, Any], leader: str) -> list[tuple[str, str, Any]]:
    """Return (host, name, unevaluated value) for the hosts that :func:`set_by_hooks` would leave without a variable.

    For example, a hook sets ``role`` on ``leader``, and delegates another value to a second host. The task that copies
    to the whole batch must omit ``role``, but a third host still needs the value of ``leader``.
    """
    if not task_vars["__window_batch"]["is_once"]:
        return []
    changed = {host: _changed_names(task_vars, host) for host in task_vars["ansible_play_batch"] if host != leader}
    per_host = {name for names in changed.values() for name in names}
    values = task_vars["hostvars"].raw_get(leader)
    omitted = [name for name in _changed_names(task_vars, leader) if name in per_host]
    return [(host, name, values[name]) for name in omitted for host in changed if name not in changed[host]]


def _changed_names(task_vars: Mapping[str, Any], host: str) -> list[str]:
    """List the variables of a host that are new or have changed since :func:`remember`."""
    if not _file_of(host).exists():
        return []
    before = json.loads(_file_of(host).read_text("utf-8"))
    return [name for name, digest in _digests(task_vars, host).items() if before.get(name) != digest]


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
