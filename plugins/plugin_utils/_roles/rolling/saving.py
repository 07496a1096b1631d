# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a node still saves its data after its maintenance, and which other settings it has lost.

Such a node passes the post-check, so nothing else keeps the same change from reaching every host.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence

from ....module_utils._model.abridged import abridged
from ..._records.health import Health
from ..pending_edits import Answer
from .groups import Node

SETTINGS, DIR_WRITABLE = "takeover_settings", "dir_writable"
Saving = Mapping[str, Mapping[str, bool]]
"""Address of a node -> whether ``appendonly`` and ``save`` are on, and its ``dir`` is writable, as far as known."""


def read_saving(nodes: Iterable[Node], health: Iterable[Health], answers: Iterable[Answer]) -> Saving:
    """Gather what the pre-checks and the look at the hosts say about how each node saves."""
    settings = {node: it for result in health for node, it in result.raw.get("saving", {}).items()}
    folders = {
        (answer.item.host, file): {"dir": file in answer.files.can_save}
        for answer in answers
        for file in (*answer.files.can_save, *answer.files.cannot_save)
    }
    return {
        node.address: {**settings.get(node.address, {}), **folders.get((node.host, node.config_file), {})}
        for node in nodes
    }


def saving_before(
    stored: Mapping[str, Sequence[str]], now: Saving, begun: Collection[str]
) -> dict[str, tuple[str, ...]]:
    """Return what each node had before its maintenance. For the ``begun`` nodes, only the state file knows that."""
    found = {node: stored.get(node, ()) if node in begun else filter(it.get, it) for node, it in now.items()}
    return {node: names for node, it in found.items() if (names := tuple(it))}


def lost_saving(before: Mapping[str, Sequence[str]], now: Saving, waivers: Collection[str]) -> str:
    """Say which nodes no longer save as they did, unless that is waived; otherwise return an empty text."""

    def lacking(name: str) -> str:
        off = (node for node, it in now.items() if name in before.get(node, ()) and it.get(name) is False)
        # An append-only file has all that a snapshot would have.
        return abridged(node for node in off if not (name == "save" and now[node].get("appendonly")))

    found = [
        f"{name} was on before, and is now off on {them}. If it was set only with CONFIG SET, which a restart drops, put "
        f"it into the configuration file of every node. If you meant to turn it off, add {SETTINGS} to waivers."
        for name in ("appendonly", "save")
        if {SETTINGS, "persistence"}.isdisjoint(waivers) and (them := lacking(name))
    ]
    if DIR_WRITABLE not in waivers and (them := lacking("dir")):
        found.append(
            f"the dir of {them} is no longer writable, so saves and full resyncs would fail. Check the folder's owner, "
            "and ReadWritePaths in the node's unit. If you change the unit, send the node CONFIG SET save '' before you "
            f"resume, because it refuses to stop while it cannot save. To go on anyway, add {DIR_WRITABLE} to waivers."
        )
    return " ".join(found)


def other_settings(health: Iterable[Health], nodes: Collection[str]) -> list[str]:
    """Return a warning if the ``nodes`` have other settings than their masters, which have not restarted yet."""
    found = [it for result in health for it in result.checks if it.name == SETTINGS and set(it.servers) & set(nodes)]
    rows = (row for check in found for row in check.differences)
    settings = dict.fromkeys(f"{it['setting']} {it['replica']} instead of {it['master']}" for it in rows)
    warning = (
        f"Warning: unlike the master, {abridged(it.servers[0] for it in found)} now has {', '.join(settings)}. If the "
        "master's value was set only with CONFIG SET, every node loses it at its restart."
    )
    return [warning] if settings else []
