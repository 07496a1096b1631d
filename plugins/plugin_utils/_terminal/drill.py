# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The result of a drill, as lines for a person.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from .._common.results import Result

PARTS = (
    ("detected", "the first Sentinel marks the master as down"),
    ("agreed", "the Sentinels agree on that"),
    ("elected", "a Sentinel is elected to lead"),
    ("promoted", "a replica is promoted"),
    ("named", "every Sentinel reports it"),
    ("followed", "every other replica follows it"),
)
"""The parts of an automatic failover, as the module watch_failover times them."""


def drill_lines(result: Result) -> list[str]:
    """What a person reads at the end, the headline first."""
    name, old, new = (result.get(key) for key in ("master_name", "old_master", "new_master"))
    figures = result.get("figures_ms") or {}
    headline = f"{name}: Sentinel moved the master by itself from {old} to {new}" if new else f"{name}: not proven"
    rows = [(text, _ms(figures.get(part))) for part, text in PARTS if figures.get(part) is not None]
    rows += [("write pause", _ms(result.get("write_gap_ms")))] if result.get("write_gap_ms") else []
    beside = result.get("planned") or {}
    if beside.get("write_gap_ms") is not None:
        loss = "nothing lost" if beside.get("lossless") else "no proof that nothing was lost"
        rows.append((f"beside it, {beside['what']}: write pause", f"{_ms(beside['write_gap_ms'])}, {loss}"))
    width = max((len(text) for text, _figure in rows), default=0)
    return [headline, *(f"  {text.ljust(width)}  {figure}" for text, figure in rows), *_loss(result), *_back(result)]


def _loss(result: Result) -> Sequence[str]:
    missing = result.get("missing_bytes")
    if missing is None:
        return ()
    if not missing:
        return ("  loss: none was seen; an automatic failover cannot prove more than that",)
    return (f"  lost: at least {missing} bytes of the replication stream had not reached the new master",)


def _back(result: Result) -> Sequence[str]:
    if result.get("given_back") is None:
        return ()
    old = result.get("old_master")
    return (f"  the master is on {old} again" if result["given_back"] else f"  the master is NOT on {old} again",)


def _ms(value: Any) -> str:
    return f"{float(value):,.0f} ms" if value is not None else "not seen"
