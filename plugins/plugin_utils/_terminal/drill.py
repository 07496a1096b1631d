# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The result of a drill, as lines for a person.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence

from .._records.drill import PARTS, Drill


def drill_lines(drill: Drill) -> list[str]:
    """What a person reads at the end, the headline first."""
    moved = f"Sentinel moved the master by itself from {drill.old_master} to {drill.new_master}"
    headline = f"{drill.master_name}: {moved if drill.new_master else 'not proven'}"
    rows = [(text, _ms(at_ms)) for part, text in PARTS if (at_ms := drill.figures_ms.get(part)) is not None]
    rows += [("write pause", _ms(drill.write_gap_ms))] if drill.write_gap_ms else []
    if drill.planned.write_gap_ms is not None:
        loss = "nothing lost" if drill.planned.lossless else "no proof that nothing was lost"
        rows.append((f"beside it, {drill.planned.what}: write pause", f"{_ms(drill.planned.write_gap_ms)}, {loss}"))
    width = max((len(text) for text, _figure in rows), default=0)
    return [headline, *(f"  {text.ljust(width)}  {figure}" for text, figure in rows), *_loss(drill), *_failback(drill)]


def _loss(drill: Drill) -> Sequence[str]:
    missing = drill.missing_bytes
    if missing is None:
        return ()
    if not missing:
        return ("  loss: none was seen; an automatic failover cannot prove more than that",)
    return (f"  lost: at least {missing} bytes of the replication stream had not reached the new master",)


def _failback(drill: Drill) -> Sequence[str]:
    if drill.given_back is None:
        return ()
    old = drill.old_master
    return (f"  the master is on {old} again" if drill.given_back else f"  the master is NOT on {old} again",)


def _ms(value: float) -> str:
    return f"{value:,.0f} ms"
