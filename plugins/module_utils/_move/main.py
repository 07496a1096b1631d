# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs one switchover, from discovery to the module's result.

The one rule: the old master stops being a master before the new one becomes one.

From the top: ``strategies/`` put the ``steps/`` in order. A step handles ``faults/``, changes servers through
``commands/``, and asks them through ``queries/``. Steps share the types of ``values.py``, and write what they find into
the ``Record``.

Terms used in this package: the "fence" stops writes on the old master, and its "lease" is the timeout of
``CLIENT PAUSE``. A "candidate" is a replica that may be promoted, and so has to catch up. The "leader" is the Sentinel
that runs the failover. A "hello" is the message on ``__sentinel__:hello`` with which Sentinels, and this module,
announce a master and its epoch. A "position" is a replication id with an offset.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from typing import Any

from .._plan.plan import Plan
from .context import Run
from .move_to_target import move_to_target, needs_second_move
from .single_move import perform_move
from .strategies.preparation import prepare


def fail_over(run: Run, check_mode: bool = False) -> dict[str, Any]:
    """Carry out the requested switchover, or only plan it in check mode.

    If Sentinel promotes another replica than the requested one, and nothing else went wrong, one more complete
    switchover moves the master on to the requested replica.

    Args:
        run: The services and the request.
        check_mode: Whether to change nothing.

    Returns:
        The result as the module returns it.
    """
    result = perform_move(run, lambda: _first_plan(run, check_mode), check_mode)
    return move_to_target(run, result) if needs_second_move(run, result) else result


def _first_plan(run: Run, check_mode: bool) -> Plan:
    """Plan the switchover, and note why its pause is long. Later plans of a run may set ``promotion`` themselves."""
    plan = prepare(run, listen=not check_mode)
    for note in plan.pause_notes:
        run.note(note)
    return plan
