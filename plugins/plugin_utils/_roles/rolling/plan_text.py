# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""How the plan of a rolling maintenance reads: a line for each host, and the headline of a dry run.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ....module_utils._model.abridged import abridged, grouped
from ..kinds import READY_MADE
from . import packages
from .containers import in_words
from .groups import MasterGroup
from .look import Look, needs_reload, services_to_restart
from .state_file import Record

_FAILBACK = "In the end, each master moves back to where it was."
_UNSEEN_EDITS = "A dry run sees only the files on disk, and not the edits that --check has skipped."


def summary(groups: Sequence[MasterGroup], hosts: Sequence[str], looks: Mapping[str, Look], give_back: bool) -> str:
    """Return the headline of a dry run: the hosts to maintain and the masters to move."""
    masters = sorted(group.name for group in groups if group.master_on(hosts))
    work = grouped((host, _work(looks[host])) for host in hosts if host in looks)
    looks_first = any(
        look.kind.installs and not (look.has_before_tasks or look.has_asked_packages) for look in looks.values()
    )
    sentences = [f"A real run would maintain these hosts in turn: {abridged(hosts)}."]
    for actions, alike_hosts in work.items():
        if actions:
            where = abridged(alike_hosts) if len(work) > 1 else "each"
            sentences.append(f"On {where}, it {' and '.join(actions)}.")
    if looks_first:
        sentences.append("It would leave out the hosts that turn out to be up to date.")
    if masters:
        sentences.append(f"It would move {abridged(masters)}.")
    if give_back:
        sentences.append(_FAILBACK)
    caveat = [_UNSEEN_EDITS] if any(look.kind.compares for look in looks.values()) else []
    return " ".join([*sentences, *caveat] if hosts else caveat)


def plan_lines(
    groups: Sequence[MasterGroup],
    order: Sequence[Sequence[str]],
    record: Record,
    looks: Mapping[str, Look],
    give_back: bool,
) -> list[str]:
    """Return the hosts in their order, each with what happens to it."""
    lines = [f"done before: {', '.join(record.done)}"] if record.done else []
    if record.in_hand:
        lines.append(f"not finished: {', '.join(record.in_hand)}. The run resumes there, and repeats its tasks.")
    for number, batch in enumerate(order, 1):
        for host in batch:
            parts = [_switchovers(groups, host), *(_work(looks[host]) if host in looks else ())]
            lines.append(f"{number:>3}. {host}: {'; '.join(parts)}")
    if not lines and not record.skipped:
        lines.append("every host is done")
    if give_back:
        lines.append(_FAILBACK)
    return lines


def _switchovers(groups: Sequence[MasterGroup], host: str) -> str:
    masters = sorted(group.name for group in groups if group.master_on([host]))
    carried = f"needs a switchover of {abridged(masters)}" if masters else "has no master now"
    masters_nodes = (node for group in groups for node in group.nodes if node.address == group.master)
    others = sorted({node.host for node in masters_nodes if host in node.may_be_on})
    return f"{carried}, because this host may be the same machine as {abridged(others)}" if others else carried


def _work(look: Look) -> tuple[str, ...]:
    """Say what the maintenance does on a host."""
    services = services_to_restart(look) if look.has_answered else ()
    owned = (look.facts.dependent.get(service, ()) for service in services)
    dependents = dict.fromkeys(name for names in owned for name in names if name not in services)
    parts = (
        f"runs the tasks in {look.maintenance}" if look.maintenance not in ("", *READY_MADE) else "",
        "reboots the host" if look.kind.reboots else "",
        packages.planned(look),
        "reloads systemd" if needs_reload(look, services) else "",
        f"restarts {', '.join(map(in_words, services))}" if services else "",
        f"may restart the dependent units {', '.join(dependents)}" if dependents else "",
    )
    return tuple(filter(None, parts))
