# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Carries out one run, from the first question to the result.

The one rule: the old master stops being a master before the new one becomes one.

From the top: ``strategies/`` put the ``steps/`` in order. A step handles ``faults/``, changes servers through ``commands/``, and asks them through
``queries/``. Steps share the types of ``values.py``, and write what they find into the ``Record``.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from typing import Any

from .context import Run
from .move_to_target import move_to_target, needs_second_move
from .single_move import result_of_move
from .strategies.preparation import prepare


def fail_over(run: Run, check_mode: bool = False) -> dict[str, Any]:
    """Do what the request asks for, or in check mode only plan it.

    If Sentinel promoted another replica than the one that was asked for, and all else is well, it is moved again from there. This happens
    once, by a complete second move.

    Args:
        run: The services and the request.
        check_mode: Whether to change nothing.

    Returns:
        The result as the module returns it.
    """
    result = result_of_move(run, lambda: prepare(run, listen=not check_mode), check_mode)
    return move_to_target(run, result) if needs_second_move(run, result) else result
