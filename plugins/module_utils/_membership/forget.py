# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""Makes the Sentinels forget servers: finds stale entries, sends ``SENTINEL RESET``, and verifies the result.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Callable

from .._client.job import Job, refusal_of
from .._client.lock import take_lock
from .._client.polling import polling_loop
from .._client.snapshots import take_snapshots, watched_masters
from .._client.views import NO_SUCH_MASTER
from .._model.address import Address
from .._model.errors import ServerError, failure
from .._model.notes import warning
from .._model.snapshot import Snapshot
from .._model.wording import joined
from .reset import reset_one_by_one
from .stable_master import diagnosing, require_known_master
from .stale_entries import ResetPlan, Selection, plan_reset, too_recent, without_second_addresses

HELLOS_S = 3.0
"""Within this time a Sentinel that was reset hears of the others again (``sentinel_publish_period`` is 2 s)."""

MAX_PASSES = 3
"""The maximum number of rounds of resets.

One may not be enough: a Sentinel that was not reset yet can reattach a removed replica, which the others rediscover.
"""


def survey(job: Job, master_name: str, hosts: Iterable[str] = ()) -> list[Snapshot]:
    """Query the servers of one master, or of all masters if the name is empty. Return one snapshot per master.

    Raises:
        RefusedError: No Sentinel answers, or none monitors this master.
    """
    names = [master_name] if master_name else watched_masters(job.pool)
    snapshots: list[Snapshot] = []
    for _waited_s in polling_loop(job.clock, 0.5, HELLOS_S):
        snapshots = list(take_snapshots(job.pool, names, settings=False, hosts=hosts).values())
        # Retry while the only known Sentinel lists no peers. A killed run may just have reset it, and we would miss the
        # other Sentinels and their stale entries.
        if not any(
            len(master_snapshot.monitoring_sentinels) == 1 and not master_snapshot.monitoring_sentinels[0].peers
            for master_snapshot in snapshots
        ):
            break
    for snapshot in snapshots:
        require_known_master(snapshot)
    if not job.has_changed:
        job.note_state(snapshots)
    return snapshots


def forget(job: Job, master_name: str, selection: Selection) -> str:
    """Remove the selected servers, and duplicate addresses, from the Sentinels' lists with ``SENTINEL RESET``.

    Return the text for the result's ``msg``.
    """

    def plan_one(snapshot: Snapshot) -> ResetPlan | None:
        with diagnosing(snapshot):
            return plan_reset(snapshot, selection)

    def plan(snapshots: Iterable[Snapshot]) -> list[ResetPlan]:
        return list(filter(None, map(plan_one, snapshots)))

    snapshots = survey(job, master_name, selection.hosts)
    recent = _recently_down(snapshots, selection)
    if recent:
        job.note(warning(recent))
    plans = plan(snapshots)
    if not plans:
        return f"Nothing was forgotten: {recent}." if recent else "No reachable Sentinel lists anything to forget."
    selection = without_second_addresses(snapshots, selection)
    prepare(job, plans)
    reset_until_forgotten(job, plans, lambda: plan(survey(job, master_name, selection.hosts)))
    entries = joined(sorted({entry.address for reset in plans for entry in reset.entries}))
    return f"The Sentinels {'would forget' if job.check_mode else 'have forgotten'} {entries}."


def _recently_down(snapshots: Iterable[Snapshot], selection: Selection) -> str:
    """Return a message naming the servers that are down, but not yet long enough for the Sentinels to forget them.

    The option ``dead_for`` sets that time. Return an empty string if there are no such servers.
    """
    silent_ms = {address: age for snapshot in snapshots for address, age in too_recent(snapshot, selection).items()}
    if not silent_ms:
        return ""
    servers = joined(f"{address} (for {age // 1000} s)" for address, age in sorted(silent_ms.items()))
    return (
        f"Sentinel counts these servers as down for less than dead_for={selection.dead_for_s:g}: {servers}. The count"
        " starts again after a failover or a Sentinel restart. To forget them now, set"
        f" servers={','.join(map(str, sorted(silent_ms)))}"
    )


def prepare(job: Job, plans: Sequence[ResetPlan]) -> None:
    """Check that ``SENTINEL RESET`` is permitted, and lock the masters against switchovers until the job ends.

    Raises:
        RefusedError: A Sentinel refuses ``SENTINEL RESET``, or another run holds the lock of a master.
    """
    for sentinel in sorted({sentinel for plan in plans for sentinel in plan.sentinels}):
        try:
            job.pool.sentinel(sentinel).query("SENTINEL", "RESET", NO_SUCH_MASTER)
        except ServerError as error:
            raise refusal_of("sentinel", sentinel, error) from error
    for plan in () if job.check_mode else plans:
        _lock(job, plan.snapshot.master_name, plan.master)


def _lock(job: Job, master_name: str, master: Address) -> None:
    try:
        holder = take_lock(job.pool.lock(master))
    except ServerError as error:
        raise refusal_of("node", master, error) from error
    if holder is not None:
        text = f"another run, from {holder.address}, is changing {master_name}"
        raise failure("another_run", text, connection=holder.id, node=master)


def reset_until_forgotten(job: Job, plans: Sequence[ResetPlan], plan_again: Callable[[], list[ResetPlan]]) -> None:
    """Send ``SENTINEL RESET`` until the Sentinels no longer list the unwanted servers, and record their removal.

    ``plans`` has the resets for the first round. After each round, ``plan_again`` returns those still needed.

    Raises:
        FailoverError: The deployment has changed meanwhile, the time is up, or the entries keep coming back.
    """
    done: list[ResetPlan] = []
    for _pass in range(MAX_PASSES):
        reset_one_by_one(job, plans)
        done += plans
        plans = [] if job.check_mode else plan_again()
        if not plans:
            for plan in done:
                job.record_forgotten(plan.snapshot.master_name, ((entry.kind, entry.address) for entry in plan.entries))
            return
    entries = joined(sorted({entry.address for plan in plans for entry in plan.entries}))
    raise failure("membership_unfinished", f"a Sentinel lists {entries} after {MAX_PASSES} rounds of SENTINEL RESET")
