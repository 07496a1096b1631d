# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks whether the ``failover`` module would agree to switch this master over.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from .._model.command_line import Remedy
from .._model.finding import CRITICAL, Check, critical, finding, ok
from .._state.commands import is_reachable
from .context import CheckContext
from .spec import DECLARED, CheckSpec


@CheckSpec(
    "move_possible",
    "The `failover` module could switch over with the given `strategy` and otherwise its default options, perhaps after "
    "finishing an earlier run. If it could not, this check lists the reasons that no other check has reported.",
    before=1000,
    statuses=(CRITICAL,),
    may_recover=True,
)
def check_move_possible(context: CheckContext) -> list[Check]:
    if context.forecast.stopped_by_probes:
        return []  # ``replication_login`` or ``sentinel_user`` gives the reason.
    if context.forecast.would:
        return [ok(f"the failover module would {context.forecast.would}")]
    # ``no_lossless_way`` is only a consequence of the other reasons.
    reasons = [
        reason for reason in context.forecast.reasons if reason["name"] != "no_lossless_way"
    ] or context.forecast.reasons
    new = [reason for reason in reasons if not _is_reported(reason, context)]
    if not new:
        return []
    texts = dict.fromkeys(f"{reason['name']}: {reason['detail']}" for reason in new)
    remedies = dict.fromkeys(reason["remedy"] for reason in new if reason["remedy"])
    return [finding(CRITICAL, f"a switchover would be refused: {'; '.join(texts)}", Remedy(*remedies))]


def _is_reported(reason: Mapping[str, Any], context: CheckContext) -> bool:
    """Return whether an earlier critical finding already covers this reason for refusing a switchover.

    A finding covers it by having the same error code, by quoting it, or by naming the same unreachable nodes.
    """
    failed = critical(context.earlier)
    if any(reason["name"] in DECLARED[check.name].spec.codes or reason["detail"] in check.detail for check in failed):
        return True
    unreachable = {
        str(server) for check in failed for server in check.servers if not is_reachable(context.snapshot, server)
    }
    return bool(reason["servers"]) and unreachable.issuperset(reason["servers"])
