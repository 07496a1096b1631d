# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The warnings of the inventory: servers that did not answer, and Sentinels that disagree.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping

from ...module_utils._model.address import Address
from ...module_utils._model.identity import foreign_nodes
from ...module_utils._model.snapshot import Snapshot
from .groups import FIXED_GROUPS
from .server_rows import MASTER, votes


def warnings(snapshots: Mapping[str, Snapshot]) -> list[str]:
    """Return the inventory's warnings: masters without a majority, foreign nodes, and servers that cannot be queried.

    There is one warning for all such Sentinels, and one for all such nodes.
    """
    found = [
        f"{voted.reason} No node of {voted.master_name} is in {FIXED_GROUPS[MASTER]}."
        for voted in map(votes, snapshots.values())
        if voted.master is None
    ]
    found += [
        f"The Sentinels of {name} list {node.address}, but it seems to belong to another deployment. It is left out "
        "of the inventory."
        for name, snapshot in snapshots.items()
        for node in foreign_nodes(snapshot)
    ]
    sentinels = {
        view.address: view.error
        for snapshot in snapshots.values()
        for view in (*snapshot.present_sentinels, *snapshot.unlisted_sentinels)
    }
    nodes = {node.address: node.error for snapshot in snapshots.values() for node in snapshot.nodes}
    return found + [
        text
        for text in (_query_failure_warning("Sentinels", sentinels), _query_failure_warning("nodes", nodes))
        if text
    ]


def _query_failure_warning(kind: str, errors: Mapping[Address, str]) -> str:
    failed = {address: error for address, error in errors.items() if error}
    if not failed:
        return ""
    address, error = next(iter(failed.items()))
    return f"{len(failed)} of {len(errors)} {kind} cannot be queried. {address}: {error.rstrip('.')}."
