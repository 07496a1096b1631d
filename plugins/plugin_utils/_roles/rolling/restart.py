# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Restarts one unit of systemd. It says what a slow restart waits for, and gives up on one that cannot end.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from typing import Callable

from .look import facts

STUCK_S = 20.0
"""How long a server must be seen neither to stop nor to save. Redis itself waits up to ten seconds for replicas."""


def restart_unit(
    unit: str, timeout_s: float, call: Callable[[str], str], show: Callable[[str], None], now_s: Callable[[], float]
) -> str:
    """Restart a unit, and return why that has failed; empty if it has not.

    ``call`` runs redis_ha_restart.sh with ``restart`` or ``wait``, and returns its output some seconds later.
    """
    began_s, stuck_since_s = now_s(), None
    output = call("restart")
    while facts(output, "state"):
        waited_s, standing = now_s() - began_s, _standing(unit, output)
        stuck_since_s = (stuck_since_s or now_s()) if facts(output, "stuck") else None
        if stuck_since_s and now_s() - stuck_since_s >= STUCK_S:
            return (
                f"{standing} A node refuses to stop if it cannot save its data, or while it writes its first "
                "append-only file. Its log says which. It was not killed, and the resumed run asks it again"
            )
        if waited_s >= timeout_s:
            return f"{standing} rolling_timeout has passed, but systemd goes on with the restart. Wait for that, or raise the limit"
        show(f"{waited_s:7.1f} s  waiting: {standing}")
        output = call("wait")
    return (
        "" if "done" in output.splitlines() else f"{unit} could not be restarted: {' '.join(facts(output, 'failed'))}"
    )


def _standing(unit: str, output: str) -> str:
    """Say where a restart stands."""
    parts = [f"{unit} has not {'stopped' if facts(output, 'state') == ['deactivating'] else 'started'} yet"]
    for folder, free_kb in zip(facts(output, "folder"), facts(output, "free_kb")):
        parts[0] += f", and is {'' if facts(output, 'saving') else 'not '}saving its data"
        parts += [f"{folder} has {int(free_kb) // 1024:,} MB free"] if free_kb.isdecimal() else []
    parts += [f'Its last status was "{status.rstrip(".")}"' for status in facts(output, "status") if status]
    return f"{'. '.join(parts)}."
