# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The server processes on the hosts, and whether the maintenance has restarted them.

A server that nobody has touched is healthy too, so only a new run id proves a restart.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace

from ....module_utils._model.abridged import abridged, grouped
from ....module_utils._model.wording import counted
from .groups import MasterGroup, Node, Sentinel


@dataclass(frozen=True)
class Outcome:
    """A server before and after the maintenance of its host, as the state file and the role's result have it.

    Attributes:
        is_late: Whether a release that kept no such record has begun the host, and may have restarted the server.
        restarted: ``None`` as long as that is not known.
    """

    address: str
    host: str
    old_run_id: str
    old_version: str
    old_build_id: str
    is_late: bool = False
    restarted: bool | None = None
    version: str = ""
    build_id: str = ""


def servers_on(groups: Sequence[MasterGroup], hosts: Collection[str]) -> list[Node | Sentinel]:
    """Return the nodes on these hosts, and then their Sentinels, each of them once."""
    nodes = [node for group in groups for node in group.on(hosts)]
    return [
        *nodes,
        *{
            sentinel.address: sentinel for group in groups for sentinel in group.sentinels if sentinel.host in hosts
        }.values(),
    ]


def before(
    earlier: Sequence[Outcome], servers: Iterable[Node | Sentinel], begun: Collection[str]
) -> tuple[Outcome, ...]:
    """Note how the servers run before their maintenance. On the ``begun`` hosts, the first attempt has done that."""
    found = {outcome.address: outcome for outcome in earlier}
    for server in servers:
        if server.host not in begun or server.address not in found:
            now = server.process
            found[server.address] = Outcome(
                server.address, server.host, now.run_id, now.version, now.build_id, server.host in begun
            )
    return tuple(found.values())


def after(outcomes: Sequence[Outcome], servers: Iterable[Node | Sentinel]) -> tuple[Outcome, ...]:
    """Note how the servers that answer run after their maintenance."""
    found = {outcome.address: outcome for outcome in outcomes}
    for server in (server for server in servers if server.process.run_id and server.address in found):
        old, now = found[server.address], server.process
        restarted = now.run_id != old.old_run_id or (None if old.is_late else False)
        found[server.address] = replace(old, restarted=restarted, version=now.version, build_id=now.build_id)
    return tuple(found.values())


def run_ids(groups: Sequence[MasterGroup]) -> dict[str, str]:
    """Return the run id of every server that answers, by its address."""
    servers: list[Node | Sentinel] = [node for group in groups for node in group.nodes]
    servers += [sentinel for group in groups for sentinel in group.sentinels]
    return {server.address: server.process.run_id for server in servers if server.process.run_id}


def restarted(old: Mapping[str, str], now: Mapping[str, str], own: Collection[str]) -> list[str]:
    """Return the servers that have another run id ``now``, apart from the host's ``own``."""
    return [address for address, run_id in old.items() if now.get(address, run_id) != run_id and address not in own]


def restarted_masters(masters: Sequence[str]) -> str:
    """Say that these masters have restarted during the turn of another host; nothing if there are none."""
    return abridged(masters) and (
        f"{abridged(masters)} restarted as a master, without a switchover, so acknowledged writes may be lost."
    )


def sentences(outcomes: Iterable[Outcome], done: Collection[str], out_of_turn: Sequence[str] = ()) -> list[str]:
    """Say which servers on the ``done`` hosts were restarted, and how their programs have changed.

    The servers in ``out_of_turn`` have restarted while another host was maintained.
    """
    in_turn = [outcome for outcome in outcomes if outcome.restarted or outcome.address not in out_of_turn]
    told = _by_verdict(in_turn, done)
    if out_of_turn:
        told.append(f"Restarted during the turn of another host: {', '.join(out_of_turn)}.")
    return told


def _by_verdict(outcomes: Iterable[Outcome], done: Collection[str]) -> list[str]:
    alike: dict[str, list[Outcome]] = {}
    for outcome in sorted(
        (outcome for outcome in outcomes if outcome.host in done), key=lambda outcome: bool(outcome.restarted)
    ):
        alike.setdefault(_verdict(outcome), []).append(outcome)
    if len(alike) != 1:
        return [f"{verdict}: {', '.join(server.address for server in servers)}." for verdict, servers in alike.items()]
    verdict, servers = alike.popitem()
    return [
        f"{verdict}: {counted(len(servers), 'server')} on {abridged(dict.fromkeys(server.host for server in servers))}."
    ]


def image_sentences(outcomes: Iterable[Outcome], old: Mapping[str, str], new: Mapping[str, str]) -> list[str]:
    """Say on which hosts a server runs another image than before. ``old`` and ``new`` have them by address."""
    changed = ((outcome.host, (old.get(outcome.address), new.get(outcome.address))) for outcome in outcomes)
    return [
        f"On {abridged(dict.fromkeys(hosts))}: the image is now {now}, instead of {before}."
        for (before, now), hosts in grouped(changed).items()
        if before and now and before != now
    ]


def unlike_builds(outcomes: Iterable[Outcome], done: Collection[str]) -> str:
    """Return a warning if the servers on the ``done`` hosts do not all run one build; otherwise an empty text."""
    builds = grouped(
        (outcome.host, (outcome.version, outcome.build_id))
        for outcome in outcomes
        if outcome.host in done and outcome.build_id
    )
    listed = (
        f"{version} (build {build}) on {abridged(dict.fromkeys(hosts))}" for (version, build), hosts in builds.items()
    )
    return f"Warning: the servers run different builds: {'; '.join(listed)}." if len(builds) > 1 else ""


def _verdict(outcome: Outcome) -> str:
    if not outcome.restarted:
        return (
            "Not known to be restarted"
            if outcome.restarted is None
            else f"Not restarted, and still on {outcome.version}"
        )
    if not outcome.old_version:
        return f"Started, on {outcome.version}"
    if outcome.version != outcome.old_version:
        return f"Restarted, from {outcome.old_version} to {outcome.version}"
    return f"Restarted, on {'the same' if outcome.build_id == outcome.old_build_id else 'another'} build of {outcome.version}"
