# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""The base of the action plugins forget and replica, whose modules write their progress as finished lines.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from .live import LiveAction


class LineFormatter:
    """Puts the time and the step before each line."""

    step = ""

    def line(self, entry: Mapping[str, Any]) -> str:
        self.step = entry["step"]
        return f"{entry['at_ms'] / 1000:9.1f} s  {self.step:<10}  {entry['text']}"


class MembershipAction(LiveAction):
    """Shows how far a change of membership has come."""

    def formatter(self) -> LineFormatter:
        """The object that turns the entries of the module into lines."""
        return LineFormatter()

    def steps(self, result: dict[str, Any]) -> list[str]:
        """The progress of the module. A brief result of recover has only its table of nodes."""
        return list(result.get("progress") or result.get("table") or ())

    def ended(self, result: dict[str, Any]) -> str:
        """The message of the result."""
        return str(result.get("msg") or "with an unknown outcome")
