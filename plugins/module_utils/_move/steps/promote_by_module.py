# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The step ``promote``, done by the module: makes the replica a master, and announces it to the other Sentinels.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from typing import Any

from ..._client.pool import Message
from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.errors import ServerError
from ..._model.hello import Routes
from ..._model.steps import PROMOTE
from ..._model.strategy import PromotedBy
from ..._plan.plan import Plan
from ..commands.hello import accepted_by, hellos
from ..commands.make_master import order_for
from ..context import Run
from ..faults.announced_not_promoted import promote_announced
from ..queries.sentinels import SENTINEL_ANSWER_S
from ..values import Demotion, Promotion


def promote_candidate(
    run: Run, plan: Plan, demotion: Demotion, leader: Address, epoch: int, routes: Routes
) -> Promotion | None:
    """Promote the replica that was just announced to the leading Sentinel, and notify the other Sentinels.

    Return ``None`` if it cannot become a master.

    Raises:
        UnknownOutcomeError: The replica does not answer, so it may be a master. Or the Sentinels could not be
            corrected.
    """
    with run.step(PROMOTE):
        promotion = _promote_and_announce(run, plan, leader, epoch, routes)
        return promotion or promote_announced(run, plan, demotion, leader, epoch, tried=True)


def promote_after_checks(run: Run, plan: Plan, demotion: Demotion, leader: Address, epoch: int) -> Promotion | None:
    """Do the same as ``promote_candidate`` after a stall or a failed check, but first ask every server again."""
    with run.step(PROMOTE):
        return promote_announced(run, plan, demotion, leader, epoch, is_untouched=not demotion.candidate_is_master)


def resume_promotion(run: Run, plan: Plan, demotion: Demotion, epoch: int) -> Promotion | None:
    """Promote the replica that an interrupted run announced to the Sentinels as master in ``epoch``.

    Return ``None`` if the replica has crashed or rejects the promotion.
    """
    with run.step(PROMOTE):
        return promote_announced(run, plan, demotion, plan.leaders[0], epoch)


def _promote_and_announce(run: Run, plan: Plan, leader: Address, epoch: int, routes: Routes) -> Promotion | None:
    """Promote the planned replica, and announce it to the Sentinels in ``routes`` in the same round trip.

    The Sentinel ``leader`` has been told already. Return ``None`` if the replica does not confirm its promotion.
    """
    replica = plan.replica_to_promote
    try:
        # A run that resumes a move has prepared none.
        order = run.prepared_orders.pop(replica, None) or order_for(run, replica)
    except ServerError as error:
        run.note(f"{replica} could not be queried before its promotion: {error.message}")
        return None

    def promoted(replies: list[Any]) -> None:
        order.confirm(replies)
        closed = f"; connections closed: {len(order.with_it)}" if order.with_it else ""
        run.timeline.add(EntryKind.PROMOTED, replica, f"{replica} is a master{closed}")

    # The promotion may run even if its reply is lost, and is then never sent again.
    run.sent_order = order
    command = Message(order.client, order.commands, promoted, SENTINEL_ANSWER_S, once=True)
    messages: dict[Address, Message[Any]] = {replica: command, **hellos(run, routes, epoch)}
    answers = run.pool.exchange(messages)
    accepted = accepted_by(run, routes, answers, epoch, replica)
    if isinstance(failed := answers[replica], ServerError):
        run.note(f"{replica} did not confirm its promotion: {failed.message}")
        return None
    return Promotion(replica, PromotedBy.MODULE, leader, epoch, (leader, *accepted))
