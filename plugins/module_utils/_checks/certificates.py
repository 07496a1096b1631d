# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Warns about server certificates that will expire soon.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.finding import WARNING, Check, finding, ok
from .._model.identity import own_nodes
from .._model.snapshot import Snapshot
from .._model.wording import joined
from .._state.access import LOAD_CERTIFICATE
from .spec import CheckSpec

WARN_DAYS = 14


@CheckSpec(
    "certificates",
    f"No server's own certificate ends within {WARN_DAYS} days. Client certificates and those of CAs are not read.",
    before=95,
    after=95,
    statuses=(WARNING,),
    warns_in_move=True,
).of_snapshot
def check_certificates(snapshot: Snapshot) -> list[Check]:
    served = {f"node {node.address}": node.certificate for node in own_nodes(snapshot) if node.certificate}
    served |= {f"Sentinel {view.address}": view.certificate for view in snapshot.sentinels if view.certificate}
    if not served:
        return [ok("no TLS certificate was read from any server")]
    ending: dict[str, list[str]] = {}
    for server, expiry in served.items():
        if expiry.left_s < WARN_DAYS * 86_400:
            when = f"{'expires' if expiry.left_s > 0 else 'expired'} at {expiry.at}"
            ending.setdefault(when, []).append(server)
    return [
        finding(WARNING, f"the certificate served by {joined(servers)} {when}", f"Renew it. {LOAD_CERTIFICATE}")
        for when, servers in ending.items()
    ] or [
        ok(
            f"each server certificate that was read is valid until {min(served.values()).at} at least; those of CAs"
            " are not read"
        )
    ]
