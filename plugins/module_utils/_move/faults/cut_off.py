# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reports a wait for the promotion that has timed out with no Sentinel in reach, as when a VPN has dropped.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._model.errors import failure
from ..._plan.plan import Plan
from ..context import Run
from ..queries.sentinels import poll_sentinels


def raise_if_cut_off(run: Run, plan: Plan, is_demoted: bool) -> None:
    """Raise ``UnknownOutcomeError`` if no Sentinel answers, because then nothing can be said about the failover."""
    if poll_sentinels(run).replies:
        return
    demoted = f"; {plan.old_master} was demoted, so writes may be failing" if is_demoted else ""
    raise failure(
        "promotion_timeout",
        f"no new master was seen within {run.request.timeout_s:g} s, and no Sentinel answers:"
        f" this host may have lost its network{demoted}",
        remedy="Restore this host's connection to the Sentinels, or use a host that reaches them, and run again at"
        " once: that run finishes the switchover if it is still unfinished.",
    )
