# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The first remedy for a Sentinel that misses servers which go by host names.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable

from .._model.address import Address
from .._model.identity import is_name
from .._model.snapshot import SentinelView, Snapshot
from .._model.wording import joined

FIRST_WITH_RESOLVE_HOSTNAMES = (6, 2, 0)
"""Older Sentinels lack the setting, and always resolve names."""


def resolve_first(views: Collection[SentinelView], missed: Iterable[Address], otherwise: str) -> str:
    """Return the remedy ``otherwise``, preceded by name resolution if a server that ``views`` miss has a host name."""
    names = sorted({address.host for address in missed if is_name(address)})
    if not names:
        return otherwise
    has_setting = any(view.version >= FIRST_WITH_RESOLVE_HOSTNAMES for view in views)
    send = ", and send it SENTINEL CONFIG SET resolve-hostnames yes" if has_setting else ""
    return (
        f"Sentinel {joined(view.address for view in views)} may be unable to resolve {joined(names)}. Check that on its"
        f" host (getent hosts NAME){send}. Then wait ten seconds. If that is not the cause: {otherwise}"
    )


def missed_peers(snapshot: Snapshot, view: SentinelView) -> list[Address]:
    """Return the running Sentinels that ``view`` does not know or does not reach, as their peers list them."""
    others = (snapshot.listed(peer) or peer.address for peer in snapshot.monitoring_sentinels if peer is not view)
    return [
        address
        for address in others
        if not any(snapshot.same(row.address, address) and not row.down for row in view.peers)
    ]
