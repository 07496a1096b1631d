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

from .._common.variables import ROLE_RESULTS, with_names
from .delegated_facts import IN_A_LOOP, NOT_DELEGATED, Targets, delegated_facts
from .inventory import Inventory
from .names import INTERNAL

_SHARED_NUMBERS = range(-5, 1025)
"""The integers, with both booleans, of which some version of CPython has only one object each."""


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
        saved = {
            "digests": _digests(task_vars, host),
            "defined": defined,
            "ambiguous": _ambiguous_names(task_vars, host),
        }
        _file_of(host).write_text(json.dumps(saved), "utf-8")


def note_changes(task_vars: Mapping[str, Any]) -> None:
    """Save which variables of each host are new or have changed since :func:`remember`.

    This must come before anything is copied, because a copy would look like a change by a hook.
    """
    for host in task_vars["ansible_play_batch"]:
        saved = _saved(host)
        if saved and "changed" not in saved:
            changed = [
                name for name, digest in _digests(task_vars, host).items() if saved["digests"].get(name) != digest
            ]
            _file_of(host).write_text(json.dumps({**saved, "changed": changed}), "utf-8")


def set_by_hooks(task_vars: Mapping[str, Any], leader: str, targets: Targets) -> dict[str, Any]:
    """Return the unevaluated variables that hooks set on ``leader``, the host that ran the role for this one.

    The current task copies them. ``targets`` is what the hooks' files show.
    """
    kept = _kept_names(task_vars, leader, targets)
    # With run_once, Ansible gives what the task sets to the whole batch.
    hosts = list(kept) if task_vars["__window_batch"]["is_once"] else [task_vars["inventory_hostname"]]
    omitted = {name for host in hosts for name in kept.get(host, ())}
    values = task_vars["hostvars"].raw_get(leader)
    return {name: values[name] for name in _changed_names(leader) if name not in omitted}


def set_for_some(task_vars: Mapping[str, Any], leader: str, targets: Targets) -> list[tuple[str, str, Any]]:
    """Return (host, name, unevaluated value) for the hosts that :func:`set_by_hooks` would leave without a variable.

    For example, a hook sets ``role`` on ``leader``, and delegates another value to a second host. The task that copies
    to the whole batch must omit ``role``, but a third host still needs the value of ``leader``.
    """
    if not task_vars["__window_batch"]["is_once"]:
        return []
    values, kept = task_vars["hostvars"].raw_get(leader), _kept_names(task_vars, leader, targets)
    omitted = {name for names in kept.values() for name in names}
    return [(host, name, values[name]) for host, names in kept.items() for name in sorted(omitted - names)]


def _kept_names(task_vars: Mapping[str, Any], leader: str, targets: Targets) -> dict[str, set[str]]:
    """Map the other hosts to the variables that hooks have changed on ``leader``, but that they must not get."""
    saved = {host: _saved(host) for host in _receivers(task_vars, leader)}
    of_others = {name for of_host in saved.values() for name in of_host.get("changed", ())}
    values, of_leader = task_vars["hostvars"].raw_get(leader), _changed_names(leader)
    delegated = delegated_facts(targets, leader)
    # Where the files show a fact for all with exceptions, an unchanged value is just old, unless they name its host.
    # But a loop over the hosts usually sets some boolean to what it was.
    for_all = {name for name, hosts in targets.items() if hosts & {NOT_DELEGATED, *saved}}
    for_all -= {name for name in for_all if IN_A_LOOP in targets[name] and isinstance(values.get(name), bool)}
    # A fact like is_master that was delegated to the leader says nothing of a host that has no value.
    flags = {name for name in delegated if values.get(name) is True}
    return {
        host: {
            *of_host.get("changed", ()),
            *(
                name
                for name in of_others & {*of_host.get("ambiguous", ())}
                if name not in for_all or host in targets[name]
            ),
            *delegated.intersection(of_host.get("defined", ())),
            *flags,
        }.intersection(of_leader)
        for host, of_host in saved.items()
    }


def _receivers(task_vars: Mapping[str, Any], leader: str) -> list[str]:
    """List the other hosts that get the results of ``leader``."""
    batch = task_vars["__window_batch"]
    others = (host for host in task_vars["ansible_play_batch"] if host != leader)
    return [host for host in others if batch["is_once"] or batch["leaders"].get(host) == leader]


def _changed_names(host: str) -> list[str]:
    return list(_saved(host).get("changed", ()))


def _ambiguous_names(task_vars: Mapping[str, Any], host: str) -> list[str]:
    """List the facts of a host that a hook could set again unnoticed, because Python shares one object for the value."""
    return [str(name) for name, value in Inventory(task_vars).set_by_tasks(host).items() if _is_shared(value)]


def _is_shared(value: Any) -> bool:
    # The exact type matters: Ansible's own subclasses of int and str are never shared.
    kind = type(value)
    return value is None or (kind in (int, bool) and value in _SHARED_NUMBERS) or (kind is str and len(value) <= 1)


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
        for name in with_names(task_vars["hostvars"].raw_get(host))
        # Ansible's own variables say how to reach one host.
        if not (name in ROLE_RESULTS or INTERNAL.match(name) or name.startswith(("ansible_", "discovered_")))
    }


def _digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


def _file_of(host: str) -> Path:
    return Path(constants.DEFAULT_LOCAL_TMP, f"redis_ha_before_hooks_{_digest(host)}")
