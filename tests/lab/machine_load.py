# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""How busy this machine is. Time-outs take that into account."""

from __future__ import annotations

import os
import re
from dataclasses import dataclass
from pathlib import Path

HOST_TOO_SLOW = re.compile(
    "the promotion was left to Sentinel: (this host was not ready|each poll of all|.* (not report its epoch|(not confirm|accepted) the announcement))"
)
"""Matches what a result says if this machine was too slow for the module to promote in time. The scenario ``failover`` has the same words."""


@dataclass(frozen=True)
class CpuUsage:
    """How the time of all processors was spent since the machine started, in ticks of the kernel (``/proc/stat``)."""

    busy: int
    stolen: int
    """Time that this machine wanted, and that its host gave to another machine."""
    total: int

    @staticmethod
    def now() -> CpuUsage:
        ticks = [int(number) for number in Path("/proc/stat").read_text().splitlines()[0].split()[1:9]]
        _user, _nice, _system, idle, waiting, _irq, _softirq, stolen = ticks
        total = sum(ticks)
        return CpuUsage(total - idle - waiting - stolen, stolen, total)

    def since(self, earlier: CpuUsage) -> str:
        """Return in words which part of the time since an earlier moment was used, and which part another machine took."""
        total = max(1, self.total - earlier.total)
        return (
            f"processors {100 * (self.busy - earlier.busy) / total:.0f} % busy,"
            f" {100 * (self.stolen - earlier.stolen) / total:.0f} % stolen"
        )


def slowdown_factor() -> float:
    """The factor by which something may take longer than on an idle machine, 1 or more: the load average of the last minute, for each core."""
    return max(1.0, os.getloadavg()[0] / (os.cpu_count() or 1))
