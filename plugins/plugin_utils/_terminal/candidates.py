# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which replica would be promoted, and why none of the others, as lines for a person.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from .._common.text import address

_RANKING = "by settings that match the master's, then replica-priority, version, and Sentinel's own order"


def candidate_lines(planned: Mapping[str, Any], checks: Sequence[Mapping[str, str]]) -> list[str]:
    """The lines: which replica would be promoted, how long the write pause would be, and why each other replica would not be promoted."""
    chosen = address(planned.get("new_master")) if planned.get("outcome") == "planned" else ""
    lines = [f"would be promoted: {chosen}{_write_stop(planned)}"] if chosen else [_nobody(planned)]
    for check in checks:
        words = check["detail"].split(" ", 2)
        if check["name"] == "replica" and len(words) == 3 and words[1] != chosen:
            lines.append(f"{words[1]} was passed over: {_why_not(words[2], bool(chosen))}")
    return lines + [f"note: {note}" for note in planned.get("notes") or ()]


def _why_not(said: str, is_another_chosen: bool) -> str:
    if said.startswith("is not eligible: "):
        return said[len("is not eligible: ") :]
    if not is_another_chosen:
        return f"the move is not possible, although it {said}"
    reservations = said.partition("is eligible, but: ")[2]
    return f"it is eligible, but ranks lower ({_RANKING})" + (f"; {reservations}" if reservations else "")


def _write_stop(planned: Mapping[str, Any]) -> str:
    plan = planned.get("plan") or {}
    expected, worst = plan.get("expected_write_stop_ms"), plan.get("worst_case_write_stop_ms")
    said = f"; the write pause would be about {expected:g} ms" if expected else ""
    return said + (f", {worst:g} ms at most" if said and worst else "")


def _nobody(planned: Mapping[str, Any]) -> str:
    return f"no replica would be promoted: {planned.get('msg') or 'nothing would be moved'}"
