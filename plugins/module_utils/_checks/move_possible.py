# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the module ``failover`` would move this master.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.command_line import Remedy
from .context import CheckContext
from .result import CRITICAL, Check, critical, finding, ok
from .spec import DECLARED, CheckSpec


@CheckSpec(
    "move_possible",
    "The module would plan to move this master without further options, or first join, finish or repair; the detail says how. If not, it gives reasons"
    " that no other check gives, or is left out.",
    before=1000,
    statuses=(CRITICAL,),
    may_recover=True,
)
def check_move_possible(context: CheckContext) -> list[Check]:
    if context.forecast.stopped_by_probes:
        return []  # ``replication_login`` or ``sentinel_user`` gives the reason.
    if context.forecast.would:
        return [ok(f"the module would {context.forecast.would}")]
    failed = critical(context.earlier)
    explained = {code for check in failed for code in DECLARED[check.name].spec.codes}
    # ``no_lossless_way`` is only a consequence of the other reasons.
    reasons = [it for it in context.forecast.reasons if it["name"] != "no_lossless_way"] or context.forecast.reasons
    new = [
        it
        for it in reasons
        if it["name"] not in explained and not any(_says(check.detail, it["detail"]) for check in failed)
    ]
    if not new:
        return []
    texts = dict.fromkeys(f"{reason['name']}: {reason['detail']}" for reason in new)
    remedies = dict.fromkeys(reason["remedy"] for reason in new if reason["remedy"])
    return [finding(CRITICAL, f"the module would refuse to move it: {'; '.join(texts)}", Remedy(*remedies))]


def _says(detail: str, reason: str) -> bool:
    """Whether a check already says what a reason says: in the same words, or with the same server and the same error."""
    server, _colon, error = reason.removeprefix("node ").partition(": ")
    return reason in detail or (reason.startswith("node ") and server in detail and error in detail)
