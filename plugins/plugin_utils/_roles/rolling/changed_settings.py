# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which settings a rolling maintenance has changed, for its result, its summary and the history.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Optional

from ....module_utils._host.pending_or_unsaved import OVERRIDDEN, is_of_user, shown
from ....module_utils._model.abridged import abridged, grouped
from ....module_utils._model.wording import counted
from ..._common.results import Result
from ..difference_text import listed
from ..file_answers import FileDifference

Settings = dict[str, dict[str, dict[str, Optional[str]]]]
"""Address of a node -> setting -> its value ``before`` and ``after``. Both are ``None`` if it may be secret."""


def changed_settings(differences: Mapping[str, Iterable[FileDifference]], running: Result) -> Settings:
    """Return those of the nodes' earlier ``differences`` from their files whose running value has changed since."""
    found: Settings = {}
    for node in filter(running.__contains__, differences):
        for difference in (row for row in differences[node] if row.kind != OVERRIDDEN):
            (now,) = shown(difference.name, running[node].get("values", {}).get(difference.name))
            if not difference.runs or (is_of_user(difference.name) and now == difference.runs):
                found.setdefault(node, {})[difference.name] = {"before": None, "after": None}
            elif now != difference.runs:
                values = {"before": difference.runs.strip('"'), "after": now.strip('"') if now else None}
                found.setdefault(node, {})[difference.name] = values
    return found


def sentences(settings: Result, has_restarted: bool) -> list[str]:
    """Say which settings have changed. Nodes that are alike share a sentence."""
    changes = ((node, listed(map(_as_difference, of_node.items()))) for node, of_node in settings.items())
    nodes_by_changes = grouped(changes)
    how = "Changed" if has_restarted else "Changed without a restart"
    if len(nodes_by_changes) == 1 and len(settings) > 1:
        return [f"{how}, on {counted(len(settings), 'node')}: {text}." for text in nodes_by_changes]
    return [f"{how}, on {abridged(nodes)}: {text}." for text, nodes in nodes_by_changes.items()]


def _as_difference(setting: tuple[str, Result]) -> FileDifference:
    name, values = setting
    if None in (values.get("before"), values.get("after")):
        return FileDifference(name, "", "", "")
    return FileDifference(name, "", values["before"] or '""', values["after"] or '""')
