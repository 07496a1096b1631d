# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The hosts that a rolling maintenance cannot reach: ``--limit`` leaves them out, or they have failed earlier.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace

from ....module_utils._model.abridged import abridged
from ....module_utils._model.wording import with_verb
from ..._common.text import listed
from ..kinds import kind_of
from .groups import MasterGroup
from .inventory import named_hosts
from .plan_input import PlanInput
from .state_file import Record


def follows_limit(maintenance: str, asked: object) -> bool:
    """Return whether ``--limit`` narrows the hosts in ``asked``, the option ``hosts``.

    Like any play of a site.yml, restart_if_needed only applies the files of the hosts that the limit has. Whoever asks
    for another maintenance expects every named host to get it.
    """
    return kind_of(maintenance).compares and bool(listed(asked))


def hosts_to_skip(
    maintenance: str, asked: object, groups: Mapping[str, Sequence[str]], limit: Collection[str]
) -> list[str]:
    """Return the hosts in ``asked`` if the run has nothing to do because the limit has none of them; otherwise none.

    Raises:
        RefusalError: The inventory has no host or group of a name in ``asked``.
    """
    if not follows_limit(maintenance, asked):
        return []
    named = named_hosts(asked, groups, groups["all"])
    return named if set(named).isdisjoint(limit) else []


def of_selected_deployment(inputs: PlanInput, named: Sequence[str], groups: Sequence[MasterGroup]) -> list[str]:
    """Return the ``named`` hosts without those of other deployments, which the limit leaves out."""
    if not (inputs.selected and follows_limit(inputs.maintenance, inputs.wanted)):
        return list(named)
    return [host for host in named if host in inputs.selected or any(group.touched_by([host]) for group in groups)]


def within_limit(inputs: PlanInput, record: Record, is_resumed: bool) -> Record:
    """Return the state with the hosts that the limit leaves out set aside.

    An unfinished maintenance keeps its hosts. Only those for which it has found no work, or which it has not seen,
    follow the limit of this run.
    """
    if not follows_limit(inputs.maintenance, inputs.wanted):
        return replace(record, skipped=(*record.skipped, *record.left_out), left_out=())
    limit = inputs.selected or inputs.hosts
    undecided = (*record.skipped, *record.left_out) if is_resumed else record.hosts
    inside = tuple(host for host in undecided if host in limit)
    outside = tuple(host for host in undecided if host not in limit)
    if is_resumed:
        return replace(record, skipped=inside, left_out=outside)
    return replace(record, hosts=inside, left_out=outside)


def moving_masters(groups: Iterable[MasterGroup], record: Record, give_back: bool) -> list[MasterGroup]:
    """Return the masters that this run would move: off a host that is left, or back at the end."""
    left = [host for host in record.hosts if host not in record.done]
    unfinished = {move.name for move in record.pending}
    moving = []
    for group in groups:
        is_away = record.masters.get(group.name, group.master) != group.master
        if group.master_on(left) or group.name in unfinished or (give_back and is_away):
            moving.append(group)
    return moving


def switchover_beyond_limit(moving: Iterable[MasterGroup], limit: Collection[str]) -> str:
    """Refuse to move a master while the limit leaves out one of its nodes, which may lack the edit and take over."""
    outside = {group.name: [node.host for node in group.nodes if node.host not in ("", *limit)] for group in moving}
    names = [name for name, hosts in outside.items() if hosts]
    if not names:
        return ""
    hosts = sorted({host for name in names for host in outside[name]})
    return (
        f"--limit leaves out {abridged(hosts)}, but this run would move {abridged(names)}, and a switchover changes "
        "every node of a master. Widen the limit."
    )


def failed_earlier(failed: Iterable[str], left: Collection[str], moving: Iterable[MasterGroup]) -> str:
    """Refuse a run that needs a ``failed`` host: for its maintenance, or because a switchover rewrites its file."""
    needed = {*left, *(node.host for group in moving for node in group.nodes)}
    return failed_hosts_message([host for host in failed if host in needed])


def failed_hosts_message(hosts: Sequence[str]) -> str:
    if not hosts:
        return ""
    return (
        f"{with_verb(hosts, 'has', 'have')} failed or become unreachable earlier in this playbook, so Ansible runs no "
        "further task there, and the run cannot look at the servers. Fix that error, and run again."
    )
