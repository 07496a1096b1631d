# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""Sends ``SENTINEL RESET`` to one Sentinel at a time, and waits until it knows every living server again.

A Sentinel that was reset knows no replica until its next INFO of the master. If the master dies before that, this
Sentinel cannot promote anything. So each master is reset just before that INFO is due, and all masters of one Sentinel
share one wait.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from .._client.connection import as_pattern
from .._client.job import Job
from .._client.polling import polling_loop
from .._client.views import ask_sentinel
from .._model.address import Address
from .._model.errors import FailoverError, ServerError, failure
from .._model.replies import Replication, parse_info, parse_replication
from .._model.snapshot import SentinelView
from .._model.wording import joined
from .follow_itself import follow_itself
from .stable_master import instability
from .stale_entries import ResetPlan

POLL_S = 0.2
INFO_IS_DUE_MS = 9000
"""Sentinel asks a master for INFO every 10 s (``sentinel_info_period``), and a reset does not move that moment."""

MAX_FIRST_WAIT_S = 25.0
"""How long to wait, before the first reset, for all Sentinels to know every running server.

A Sentinel that an earlier run has reset needs one INFO period. If two are not enough, something else is wrong.
"""

Views = Mapping[Address, Mapping[str, SentinelView]]


def reset_one_by_one(job: Job, plans: Sequence[ResetPlan]) -> None:
    """Send ``SENTINEL RESET`` to each Sentinel that lists a server to be forgotten, one Sentinel at a time.

    Raises:
        FailoverError: A master is no longer stable, or a Sentinel does not learn of the living servers in time.
        ServerError: A Sentinel cannot be asked.
    """
    by_name = {plan.snapshot.master_name: plan for plan in plans}
    if not job.check_mode:
        _wait_until_all_are_complete(job, by_name)
    for sentinel in sorted({sentinel for plan in plans for sentinel in plan.stale}):
        pending = [name for name, plan in by_name.items() if sentinel in plan.stale]
        if job.check_mode:
            for name in pending:
                _record(job, sentinel, by_name[name])
        else:
            _reset_sentinel(job, sentinel, pending, by_name)


def _record(job: Job, sentinel: Address, plan: ResetPlan) -> None:
    for entry in plan.stale[sentinel]:
        job.record(f"Sentinel {sentinel}, {plan.snapshot.master_name}, {entry.kind} {entry.address}", "listed", "gone")


def _poll(job: Job, plans: Mapping[str, ResetPlan]) -> Views:
    """Query the Sentinels between resets, and return their replies by Sentinel address and master name.

    Also detach again any replica being removed that Sentinel has reattached, as it does after ``failover-timeout``.

    Raises:
        FailoverError: A master is down, is being moved, or has moved.
    """
    names: dict[Address, list[str]] = {}
    for name, plan in plans.items():
        for sentinel in plan.sentinels:
            names.setdefault(sentinel, []).append(name)
    views = {sentinel: ask_sentinel(job.pool.sentinel(sentinel), asked) for sentinel, asked in names.items()}
    for name, plan in plans.items():
        of_master = [views[sentinel][name] for sentinel in plan.sentinels]
        has_moved = any(not plan.snapshot.same(view.current, plan.master) for view in of_master)
        moved = f"a Sentinel no longer reports {plan.master} as the master" if has_moved else ""
        if why := instability(of_master) or moved:
            raise _reset_stopped_error(job, name, why, _why_rediscovery_incomplete(views, plans))
        for address in plan.leaving:
            follow_itself(job, address, again=True)
    return views


def _why_rediscovery_incomplete(views: Views, plans: Mapping[str, ResetPlan]) -> str:
    """Describe the first Sentinel that has not rediscovered all running servers since ``SENTINEL RESET``.

    Return an empty string if every Sentinel has.
    """
    found = (
        f"Sentinel {sentinel} is still waiting to see {lacks} of {name}"
        for sentinel, of_sentinel in views.items()
        for name, view in of_sentinel.items()
        if (lacks := plans[name].lacks(view))
    )
    return next(found, "")


def _reset_stopped_error(job: Job, master_name: str, why: str, incomplete: str = "") -> FailoverError:
    text = "; ".join(filter(None, (f"{master_name}: {why}", incomplete)))
    return failure("reset_stopped" if job.has_changed else "master_unstable", text)


def _wait_until_all_are_complete(job: Job, plans: Mapping[str, ResetPlan]) -> None:
    incomplete = ""
    for _waited_s in polling_loop(job.clock, POLL_S, MAX_FIRST_WAIT_S, deadline_s=job.deadline_s):
        if not (incomplete := _why_rediscovery_incomplete(_poll(job, plans), plans)):
            return
    raise failure("reset_timeout", f"stopped before the next SENTINEL RESET, because {incomplete}")


def _reset_sentinel(job: Job, sentinel: Address, names: Sequence[str], plans: Mapping[str, ResetPlan]) -> None:
    job.say(
        "forget",
        f"waiting to reset Sentinel {sentinel} just before it next polls {joined(names)}, so that it rediscovers"
        " the replicas quickly",
    )
    info_age_ms = dict.fromkeys(names, 0)
    incomplete = ""
    for _waited_s in polling_loop(job.clock, POLL_S, deadline_s=job.deadline_s):
        views = _poll(job, plans)
        incomplete = _why_rediscovery_incomplete(views, plans)
        if not info_age_ms and not incomplete:
            job.say("forget", f"Sentinel {sentinel} has rediscovered all remaining replicas and Sentinels")
            return
        if others := _why_rediscovery_incomplete(
            {address: view for address, view in views.items() if address != sentinel}, plans
        ):
            incomplete = others
            continue
        for name, before_ms in list(info_age_ms.items()):
            master = views[sentinel][name].master
            age_ms = info_age_ms[name] = master.info_age_ms if master else 0
            # If the age has dropped, INFO is sent more often than expected or we missed the moment, so reset now.
            if (age_ms >= INFO_IS_DUE_MS or age_ms < before_ms) and _reset(job, sentinel, plans[name]):
                del info_age_ms[name]
    raise failure("reset_timeout", f"timed out: {incomplete or f'the reset of Sentinel {sentinel} is not complete'}")


def _reset(job: Job, sentinel: Address, plan: ResetPlan) -> bool:
    """Send one Sentinel ``SENTINEL RESET`` for the plan's master, and return whether it was sent.

    Nothing is sent while the master still lists a replica being removed, which Sentinel would rediscover. Fail if the
    master has lost a replica that should stay.
    """
    name, replication = plan.snapshot.master_name, _replication_of_master(job, plan)
    shown = [replica.address for replica in replication.attached if replica.address.port]
    if any(plan.snapshot.same(address, leaving) for address in shown for leaving in plan.leaving):
        return False
    if not replication.is_master or len(shown) < len(plan.living_replicas):
        raise _reset_stopped_error(job, name, f"{plan.master} no longer has all its replicas, or is no longer a master")
    _record(job, sentinel, plan)
    job.pool.sentinel(sentinel).execute_once("SENTINEL", "RESET", as_pattern(name))
    return True


def _replication_of_master(job: Job, plan: ResetPlan) -> Replication:
    client = job.pool.node(plan.master)
    try:
        return parse_replication(parse_info(client.query("INFO", "replication")))
    except ServerError as error:
        raise _reset_stopped_error(
            job, plan.snapshot.master_name, f"the master could not be queried ({error})"
        ) from error
    finally:
        client.close()
