# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Waits for ``client-reconfig-script`` while the Sentinels briefly report a replica as the master.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.address import Address
from .._model.notes import warning
from .._model.replies import parse_info
from .._model.wording import joined
from .clock import Clock
from .polling import polling_loop
from .pool import ConnectionPool

SCRIPTS_WAIT_S = 15.0
"""After 20 s the Sentinels could mark that replica down."""
POLL_S = 0.05


def wait_for_scripts(pool: ConnectionPool, clock: Clock, sentinels: list[Address]) -> str:
    """Wait until these Sentinels run no script, and return a warning if one still does.

    Sentinel runs scripts in parallel, so the call with the replica's address could otherwise finish last.
    """

    def is_idle(address: Address) -> bool:
        return parse_info(pool.sentinel(address).query("INFO")).get("sentinel_scripts_queue_length", "0") == "0"

    for _waited_s in polling_loop(clock, POLL_S, SCRIPTS_WAIT_S):
        sentinels = [address for address, answer in pool.gather(sentinels, is_idle).items() if answer is False]
        if not sentinels:
            return ""
    return warning(
        f"a script of Sentinel {joined(sentinels)} was still running or queued after {SCRIPTS_WAIT_S:.0f} s, so"
        " its call with the temporary address may finish last. Check that what client-reconfig-script moves,"
        " such as a virtual address, leads to the new master"
    )
