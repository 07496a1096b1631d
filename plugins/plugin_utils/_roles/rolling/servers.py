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
    return [*nodes, *{it.address: it for group in groups for it in group.sentinels if it.host in hosts}.values()]


def before(
    earlier: Sequence[Outcome], servers: Iterable[Node | Sentinel], begun: Collection[str]
) -> tuple[Outcome, ...]:
    """Note how the servers run before their maintenance. On the ``begun`` hosts, the first attempt has done that."""
    found = {it.address: it for it in earlier}
    for it in servers:
        if it.host not in begun or it.address not in found:
            now = it.process
            found[it.address] = Outcome(it.address, it.host, now.run_id, now.version, now.build_id, it.host in begun)
    return tuple(found.values())


def after(outcomes: Sequence[Outcome], servers: Iterable[Node | Sentinel]) -> tuple[Outcome, ...]:
    """Note how the servers that answer run after their maintenance."""
    found = {it.address: it for it in outcomes}
    for it in (it for it in servers if it.process.run_id and it.address in found):
        old, now = found[it.address], it.process
        restarted = now.run_id != old.old_run_id or (None if old.is_late else False)
        found[it.address] = replace(old, restarted=restarted, version=now.version, build_id=now.build_id)
    return tuple(found.values())


def run_ids(groups: Sequence[MasterGroup]) -> dict[str, str]:
    """Return the run id of every server that answers, by its address."""
    servers: list[Node | Sentinel] = [node for group in groups for node in group.nodes]
    servers += [sentinel for group in groups for sentinel in group.sentinels]
    return {it.address: it.process.run_id for it in servers if it.process.run_id}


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
    told = [f"Restarted during the turn of another host: {', '.join(out_of_turn)}."] * bool(out_of_turn)
    return [*_by_verdict([it for it in outcomes if it.restarted or it.address not in out_of_turn], done), *told]


def _by_verdict(outcomes: Iterable[Outcome], done: Collection[str]) -> list[str]:
    alike: dict[str, list[Outcome]] = {}
    for it in sorted((it for it in outcomes if it.host in done), key=lambda it: bool(it.restarted)):
        alike.setdefault(_verdict(it), []).append(it)
    if len(alike) != 1:
        return [f"{verdict}: {', '.join(it.address for it in them)}." for verdict, them in alike.items()]
    verdict, them = alike.popitem()
    return [f"{verdict}: {counted(len(them), 'server')} on {abridged(dict.fromkeys(it.host for it in them))}."]


def image_sentences(outcomes: Iterable[Outcome], old: Mapping[str, str], new: Mapping[str, str]) -> list[str]:
    """Say on which hosts a server runs another image than before. ``old`` and ``new`` have them by address."""
    changed = ((it.host, (old.get(it.address), new.get(it.address))) for it in outcomes)
    return [
        f"On {abridged(dict.fromkeys(hosts))}: the image is now {now}, instead of {before}."
        for (before, now), hosts in grouped(changed).items()
        if before and now and before != now
    ]


def unlike_builds(outcomes: Iterable[Outcome], done: Collection[str]) -> str:
    """Return a warning if the servers on the ``done`` hosts do not all run one build; otherwise an empty text."""
    builds = grouped((it.host, (it.version, it.build_id)) for it in outcomes if it.host in done and it.build_id)
    listed = (f"{version} (build {build}) on {abridged(dict.fromkeys(it))}" for (version, build), it in builds.items())
    return f"Warning: the servers run different builds: {'; '.join(listed)}." if len(builds) > 1 else ""


def _verdict(it: Outcome) -> str:
    if not it.restarted:
        return "Not known to be restarted" if it.restarted is None else f"Not restarted, and still on {it.version}"
    if not it.old_version:
        return f"Started, on {it.version}"
    if it.version != it.old_version:
        return f"Restarted, from {it.old_version} to {it.version}"
    return f"Restarted, on {'the same' if it.build_id == it.old_build_id else 'another'} build of {it.version}"
