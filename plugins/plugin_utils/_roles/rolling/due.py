# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which hosts a rolling maintenance has to maintain: those that are not yet as it was asked to leave them.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace

from ....module_utils._host.pending_or_unsaved import PENDING, UNKNOWN
from ....module_utils._model.abridged import abridged, grouped
from ..file_answers import Answer, FileComparison
from ..kinds import kind_of
from .look import Look, servers_left_running, services_to_restart
from .packages import OFFERS_NOTHING
from .state_file import Record, with_checksums

_NOT_KNOWN = "the run cannot tell whether it is up to date"
_EDITED = "its configuration has a pending edit"
_MAY_BE_EDITED = "its configuration differs from what a node runs, and that may be an edit"
_REPLACED = "a server runs a program or library that has been replaced"
_STOPPED = "a server is stopped"


def with_due_hosts(
    record: Record, looks: Mapping[str, Look], answers: Sequence[Answer], keeps_done: bool
) -> tuple[Record, list[str]]:
    """Return the state without the hosts that need nothing, and with finished ones again if they do.

    Also return the plan's lines that say why. With ``keeps_done``, changed tasks repeat no finished host.
    """
    # A host that an earlier run has left alone is judged anew.
    record = replace(record, hosts=(*record.hosts, *record.skipped), skipped=())
    revised, changes = _with_changes(record, looks, answers, record.done if keeps_done else ())
    due = _reasons_by_host(record, looks, answers)
    repeated = _hosts_to_repeat(record.done, changes, due)
    done = [host for host in record.done if host not in repeated]
    skipped = _hosts_to_skip([host for host in record.hosts if host not in done], due)
    hosts = [host for host in record.hosts if host not in skipped]
    revised = replace(revised, hosts=tuple(hosts), done=tuple(done), skipped=tuple(skipped))
    newly_due = {host: why for host, why in due.items() if host not in (*record.done, *skipped)}
    return revised, _lines(revised, repeated, newly_due, due)


def _reasons_by_host(record: Record, looks: Mapping[str, Look], answers: Sequence[Answer]) -> dict[str, str]:
    """Return why each host that was asked is due. The reason is empty if the host is up to date."""
    reasons = {}
    for host, look in looks.items():
        if host not in record.hosts or host in record.in_hand:
            continue
        if look.kind.compares:
            reasons[host] = why_restart(*_restarted(look, answers, host))
        elif look.has_asked_packages:
            reasons[host] = why_due(look)
    return reasons


def _hosts_to_repeat(done: Sequence[str], changes: Mapping[str, str], due: Mapping[str, str]) -> dict[str, str]:
    """Return the finished hosts that are maintained again, each with its reason.

    A host that has shown whether it is up to date is judged by that. Any other host is repeated if it is in ``changes``.
    """
    repeated = {host: why for host, why in changes.items() if due.get(host, _NOT_KNOWN) == _NOT_KNOWN}
    for host in done:
        if due.get(host, "") not in ("", _NOT_KNOWN, _STOPPED):
            repeated[host] = due[host]
    return repeated


def _hosts_to_skip(left: Sequence[str], due: Mapping[str, str]) -> list[str]:
    # Somebody may have stopped a server on purpose. It is started only so that another host can go down.
    if all(due.get(host) in ("", _STOPPED) for host in left):
        return list(left)
    return [host for host in left if due.get(host) == ""]


def _lines(
    record: Record, repeated: Mapping[str, str], newly_due: Mapping[str, str], due: Mapping[str, str]
) -> list[str]:
    reasons = [(host, f"is maintained again, because {why}") for host, why in repeated.items()]
    reasons += [(host, f"is due, because {why}") for host, why in newly_due.items()]
    lines = [f"{abridged(hosts)}: {reason}" for reason, hosts in grouped(reasons).items()]
    return [*lines, *idle_lines(record, due)]


def idle_lines(record: Record, caveats: Mapping[str, str]) -> list[str]:
    """Return the plan's lines for the hosts that are skipped. ``caveats`` says what is amiss on such a host, if anything."""
    why = OFFERS_NOTHING if kind_of(record.maintenance).installs else "it is up to date"
    reasons = ((host, f"{why}, but {caveats[host]}" if caveats.get(host) else why) for host in record.skipped)
    return [f"{abridged(hosts)}: is left alone, because {reason}" for reason, hosts in grouped(reasons).items()]


def why_due(look: Look) -> str:
    """Return why an upgrade has work to do on a host whose package manager was asked; empty if it has none."""
    if look.has_updates:
        return "a package is missing or has a newer version"
    why = _of_programs(look)
    return _NOT_KNOWN if look.has_updates is None and why != _REPLACED else why


def edits_alone(look: Look, answers: Sequence[Answer], host: str) -> dict[str, FileComparison]:
    """Return the comparisons of a host's nodes if pending edits are its only reason to be due; otherwise nothing."""
    look, comparisons = _restarted(look, answers, host)
    # With a whole note, an unknown difference is an edited line whose setting was also changed at run time.
    return comparisons if set(_reasons_to_restart(look, comparisons)) <= {_EDITED, _MAY_BE_EDITED} else {}


def why_restart(look: Look, comparisons: Mapping[str, FileComparison]) -> str:
    """Return why the servers of a host need a restart; empty if they need none. ``comparisons`` has its nodes' files."""
    return next(iter(_reasons_to_restart(look, comparisons)), "")


def _reasons_to_restart(look: Look, comparisons: Mapping[str, FileComparison]) -> list[str]:
    kinds = {difference.kind for seen in comparisons.values() for difference in seen.differences}
    of_programs = _of_programs(look) if look.has_answered else _NOT_KNOWN
    has_silent_node = any(not (server.pid or server.is_sentinel) for server in look.servers)
    may_miss_edit = any(not (seen.knows_every_edit or seen.fault) for seen in comparisons.values())
    has_edited_unit = not set(services_to_restart(look)).isdisjoint(look.facts.edited)
    cannot_tell = (
        _faults(look, comparisons) or of_programs == _NOT_KNOWN or (has_silent_node and of_programs != _STOPPED)
    )
    reasons = {
        f"{_EDITED}, and no note since its node's start rules out others": PENDING in kinds and may_miss_edit,
        _EDITED: PENDING in kinds,
        _REPLACED: of_programs == _REPLACED,
        "a file of a unit is newer than its server": has_edited_unit,
        _MAY_BE_EDITED: UNKNOWN in kinds,
        "its configuration is newer than its node, and the run cannot tell what has changed": may_miss_edit,
        _NOT_KNOWN: cannot_tell,
        _STOPPED: of_programs == _STOPPED,
    }
    return [reason for reason, applies in reasons.items() if applies]


def lasting_doubts(looks: Mapping[str, Look], answers: Sequence[Answer], hosts: Collection[str]) -> list[str]:
    """Refuse the ``hosts`` of which no run could tell whether they need a restart, because each run would restart them."""
    asked = {host: look for host, look in looks.items() if host in hosts and look.kind.compares and look.has_answered}
    faults = ((host, fault) for host, look in asked.items() for fault in _faults(*_restarted(look, answers, host))[:1])
    return [
        f"On {abridged(hosts_with_fault)}, the run cannot tell whether a restart is needed, because {fault}. Mend that, or set "
        "rolling_maintenance_tasks to restart, which restarts every host."
        for fault, hosts_with_fault in grouped(faults).items()
    ]


def _restarted(look: Look, answers: Sequence[Answer], host: str) -> tuple[Look, dict[str, FileComparison]]:
    """Return the look at the servers that a restart of the host reaches, and the comparisons of its nodes.

    A server that the user's ``rolling_services`` leaves out would make its host due in every run.
    """
    others = [] if look.has_default_services else servers_left_running(look)
    servers = tuple(server for server in look.servers if server not in others)
    found = {
        address: row for answer in answers if answer.item.host == host for address, row in answer.comparisons.items()
    }
    nodes = (server.address for server in servers if not server.is_sentinel)
    return replace(look, servers=servers), {node: found[node] for node in nodes if node in found}


def _faults(look: Look, comparisons: Mapping[str, FileComparison]) -> list[str]:
    """Return what keeps every run from comparing the servers of a host with their files."""
    unseen = FileComparison("its redis.conf is out of reach, as in a container's image")
    nodes = (server for server in look.servers if server.pid and server.config_file and not server.is_sentinel)
    faults = [fault for node in nodes if (fault := comparisons.get(node.address, unseen).fault)]
    if None in _are_stale(look, of_silent=False):
        faults.insert(
            0, f"it runs as {look.facts.user}, not as root" if look.facts.user else "it finds no process of a server"
        )
    return faults


def _are_stale(look: Look, of_silent: bool) -> list[bool | None]:
    """Return for each process of a server whether it runs replaced code; ``None`` if that cannot be seen."""
    running = [server for server in look.servers if server.pid]
    pids = [look.containers[server].server_pid if server in look.containers else str(server.pid) for server in running]
    # A server that does not answer may be any of the host's processes.
    if of_silent and len(running) < len(look.servers):
        pids += [process.pid for process in look.facts.process if process.pid not in pids]
    return [look.facts.of(pid).is_stale for pid in pids]


def _of_programs(look: Look) -> str:
    are_stale = _are_stale(look, of_silent=True)
    if any(are_stale) or set(services_to_restart(look)) & set(look.facts.outdated):
        return _REPLACED
    if None in are_stale:
        return _NOT_KNOWN
    if len(are_stale) < len(look.servers):
        return _STOPPED
    return ""


def _with_changes(
    record: Record, looks: Mapping[str, Look], answers: Sequence[Answer], kept: Sequence[str]
) -> tuple[Record, dict[str, str]]:
    """Return the state with what each host is given now, and the finished hosts that were given something else.

    redis.conf counts only for a restart and a reboot, because other maintenance tasks may edit it themselves.
    """
    compared = {host: look for host, look in looks.items() if host not in kept}
    kind = kind_of(record.maintenance)
    if kind.only_restarts or kind.reboots:
        found = (
            (answer.item.host, row)
            for answer in answers
            for server in answer.comparisons.values()
            for row in server.differences
        )
        edited = {host for host, difference in found if difference.kind in (PENDING, UNKNOWN)}
        changed = "its configuration"
        now = {
            f"{host}:/{unit}": checksum
            for host, look in looks.items()
            for unit, checksum in look.facts.definition.items()
        }
    else:
        edited, changed = set(), "rolling_packages" if kind.installs else "the task file"
        now = {f"{host}:/": look.checksum for host, look in compared.items() if look.checksum}
    revised = with_checksums(replace(record, done=tuple(host for host in record.done if host not in edited)), now)
    again = {host: f"{changed} has changed" for host in record.done if host not in revised.done}
    digests = {host: look.digest for host, look in compared.items() if look.digest}
    # An earlier release has stored no digest.
    others = (
        host for host in revised.done if host in digests and record.digests.get(host) not in (None, digests[host])
    )
    again |= dict.fromkeys(others, "the variables or files of its tasks have changed")
    return replace(revised, digests={**record.digests, **digests}), again
