# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks after a switchover that the Sentinels can reach the new master, and have saved its address.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Callable

from ..._checks.config_files import FIRST_WITH_SAVE_ERRORS, sentinel_cannot_save
from ..._checks.sentinel_links import unanswered
from ..._model.address import Address
from ..._model.errors import ReplyError
from ..._model.notes import warning
from ..._model.replies import MasterEntry
from ..._state.node_state import CALLED_DOWN
from ..context import Run
from .sentinels import DEAD_SERVER_WAIT_S, SENTINEL_ANSWER_S, poll_sentinels

ANSWER_POLL_S = 0.005
LATER_ANSWER_POLL_S = 0.1
TICKS_S = 0.25
"""A Sentinel connects on its next tick, within 100 ms.

It waits longer only if it has connected within the last second.
"""


def wait_for_answers(run: Run, master: Address, meanwhile: Callable[[], None]) -> bool:
    """Wait until every Sentinel that reports the new master has reached it. Record a timeout as unfinished work.

    A Sentinel reconnects when it switches masters, so connection and login problems show only now. Sentinels that saw
    this node as down before the switchover are skipped. ``meanwhile`` is called repeatedly during the wait.

    Returns:
        Whether a Sentinel may have begun another failover meanwhile. True after a timeout, because the Sentinels that
        had their answer were not asked again.
    """
    excused = {view.address for view, row in run.snapshot.rows(master) if row.flags & CALLED_DOWN}
    sentinels = [address for address in run.sentinels if address not in excused]
    waiting: dict[Address, MasterEntry] = {}
    has_moved_on = False
    for wait in run.polling_loop(_poll_interval_s, DEAD_SERVER_WAIT_S):
        entries = {address: reply.entry for address, reply in poll_sentinels(run, of=sentinels).replies.items()}
        waiting = {
            at: entry for at, entry in entries.items() if run.same_now(entry.address, master) and not entry.has_answered
        }
        has_moved_on |= any(
            entry.failover_in_progress or not run.same_now(entry.address, master) for entry in entries.values()
        )
        if not waiting:
            return has_moved_on
        sentinels = list(waiting)
        wait.pending = unanswered(run.snapshot, master, waiting).detail
        meanwhile()
    check = unanswered(run.snapshot, master, waiting)
    run.record.new_master_unseen(check.detail, check.remedy)
    return True


def _poll_interval_s(waited_s: float) -> float:
    return ANSWER_POLL_S if waited_s < TICKS_S else LATER_ANSWER_POLL_S


def notice_unsaved_sentinels(run: Run) -> None:
    """Send ``SENTINEL FLUSHCONFIG``, and warn about each Sentinel that cannot save its configuration file.

    Sentinel has just tried to save by itself, but reports a failure only in reply to this command, and only from Redis
    7.0 on. A missing permission for the command is ignored.
    """
    if not run.request.rewrite_config:
        return
    asked = [view.address for view in run.snapshot.monitoring_sentinels if view.version >= FIRST_WITH_SAVE_ERRORS]
    answers = run.pool.gather(
        asked, lambda address: run.pool.sentinel(address).query("SENTINEL", "FLUSHCONFIG", timeout_s=SENTINEL_ANSWER_S)
    )
    failed = [
        sentinel_cannot_save(address, answer.message.rstrip("."))
        for address, answer in answers.items()
        if isinstance(answer, ReplyError) and "Failed to save" in answer.message
    ]
    if failed:
        run.note(warning(" ".join(f"{check.detail}." for check in failed), failed[0].remedy))
