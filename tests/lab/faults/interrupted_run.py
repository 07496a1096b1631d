# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs a failover and disturbs it at a chosen moment: `python -m lab.faults.interrupted_run DISTURBANCE OPTIONS`, both as JSON.

The moment is the beginning of a step, or the first entry of a kind in the timeline. The real program runs against real servers. Only the moment of
the disturbance is chosen.
"""

from __future__ import annotations

import json
import os
import signal
import sys
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

import redis
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.argspec import FAILOVER
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.connection_options import CONNECTION
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.read_connection import connection_options
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.read_move import failover_request
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.clock import Clock
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.pool import ConnectionPool
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.timeline import Timeline, TimelineEntry
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address, parse_address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.entry_kinds import (
    ENTRY_KINDS,
    WHO_MODULE,
    EntryKind,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.hello import Route, routes_to
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import MasterEntry, parse_master_entry
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.steps import STEPS
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.context import Run
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.main import fail_over

_COMES_WITHIN_S = 60.0


@dataclass(frozen=True)
class Disturbance:
    """What happens at a chosen moment.

    Attributes:
        step: The moment: the name of a step, for its beginning, or a kind of entry, for the first of that kind.
        signal: The name of a signal, without ``SIG``. The module sends it to itself.
        leader: The process id of each Sentinel, by its address. If given, the leading Sentinel gets the signal, and the module goes on.
        rival: A Sentinel, as ``host:port``. It is told to fail over, as by an operator, and no signal is sent.
        misled: A Sentinel, as ``host:port``. It hears of another new master of the same epoch, as if a second failover had taken that epoch, too.
        led_away: Used with ``misled``: the two new masters also become replicas of each other, as both leaders would order. No node is a master then.
    """

    step: str
    signal: str = ""
    leader: Mapping[str, int] = field(default_factory=dict)
    rival: str = ""
    misled: str = ""
    led_away: bool = False

    def strike(self, run: Run) -> bool:
        """Disturb the run. Return whether that came in time."""
        if self.misled:
            return _mislead(self.misled, run, self.led_away)
        if self.rival:
            fail_over_by_hand(self.rival, run.request.master_name)
        else:
            process = self.leader[str(run.record.leader)] if self.leader else os.getpid()
            os.kill(process, signal.Signals[f"SIG{self.signal}"])
        return True


def fail_over_by_hand(sentinel: str, master_name: str) -> None:
    """Tell a Sentinel, given as ``host:port``, to fail over, as an operator does."""
    host, _colon, port = sentinel.rpartition(":")
    client: Any = redis.Redis(host, int(port))
    try:
        client.execute_command("SENTINEL", "FAILOVER", master_name)
    except redis.ResponseError as error:
        # A Sentinel may refuse the order of any operator. The run has to be right all the same.
        print(f"SENTINEL FAILOVER: {error}", file=sys.stderr)
    finally:
        client.close()


def _mislead(sentinel: str, run: Run, led_away: bool) -> bool:
    """Tell a Sentinel that another replica than the promoted one is the master since the epoch of the failover under way.

    Returns:
        Whether the Sentinel believed that. On a slow host the leader may have told it of our new master before.
    """
    ours, old_master, misled = run.record.new_master, run.record.old_master, parse_address(sentinel)
    if ours is None or run.record.leader is None:
        # This run finishes the move of an earlier run, and has no failover of its own.
        return False
    theirs = next(node.address for node in run.snapshot.nodes if node.address not in (ours, old_master))
    way = routes_to(run.snapshot, theirs)[misled]
    assert isinstance(way, Route), way
    master_name = run.request.master_name
    _order(misled, *way.new_master_hello(master_name, _entry_of(run.record.leader, master_name).config_epoch))
    if _entry_of(misled, master_name).address != theirs:
        return False
    if led_away:
        for one, other in ((ours, theirs), (theirs, ours)):
            _order(one, "REPLICAOF", other.host, str(other.port))
            # Sentinel sends this in the same transaction.
            _order(one, "CONFIG", "REWRITE")
    return True


def _entry_of(sentinel: Address, master_name: str) -> MasterEntry:
    return parse_master_entry(_order(sentinel, "SENTINEL", "MASTER", master_name))


def _order(server: Address, *words: str) -> Any:
    with redis.Redis(server.host, server.port, decode_responses=True, protocol=2) as client:
        # The client would turn a Sentinel's table into a dictionary. The connection returns the reply as it is.
        connection = client.connection_pool.get_connection()
        connection.send_command(*words)
        return connection.read_response()


def is_fault_point(entry: TimelineEntry, moment: str) -> bool:
    """Whether an entry of the module marks the chosen moment: the beginning of the step of that name, or an entry of that kind."""
    return entry.who == WHO_MODULE and moment in (entry.kind, entry.step if entry.kind == EntryKind.STEP_BEGINS else "")


def validate_fault_point(moment: str) -> None:
    """Check that a step or a kind of entry has this name.

    Raises:
        ValueError: There is none.
    """
    if moment not in ENTRY_KINDS and moment not in {step.name for step in STEPS}:
        raise ValueError(f"{moment!r} is neither a step nor a kind of entry")


def main(disturbance: Disturbance, options: dict[str, Any]) -> None:
    """Run a failover, disturb it at the chosen moment, and print the result.

    On a slow host the module may leave the promotion to Sentinel. Then the run skips some steps, or the disturbance comes too late. In that case the
    master is moved again, unless 60 s have passed.
    """
    validate_fault_point(disturbance.step)
    deadline_s = time.monotonic() + _COMES_WITHIN_S
    while True:
        disturbed, result = run_disturbed_failover(disturbance, options)
        if disturbed or time.monotonic() > deadline_s:
            break
    print(json.dumps(result))
    if not disturbed:
        sys.exit(f"no run was disturbed in time at {disturbance.step}")


def run_disturbed_failover(disturbance: Disturbance, options: dict[str, Any]) -> tuple[bool, dict[str, Any]]:
    """Run a failover once. Return whether it was disturbed in time, and its result."""
    in_time: list[bool] = []
    result = run_failover_with_hooks({disturbance.step: lambda run: in_time.append(disturbance.strike(run))}, options)
    return any(in_time), result


def run_failover_with_hooks(
    actions: Mapping[str, Callable[[Run], object]], options: Mapping[str, Any]
) -> dict[str, Any]:
    """Run a failover in this process, and return its result. Each action is called when its moment comes first, and the run waits for it."""
    defaults = {name: spec.get("default") for name, spec in {**CONNECTION, **FAILOVER}.items()}
    params = {**defaults, **options}
    clock = Clock()
    pool = ConnectionPool(connection_options(params))
    to_come = dict(actions)

    def act(entry: TimelineEntry) -> None:
        for moment in [moment for moment in actions if moment in to_come and is_fault_point(entry, moment)]:
            to_come.pop(moment)(run)

    run = Run(pool, failover_request(params), clock, Timeline(clock, act))
    try:
        return fail_over(run)
    finally:
        pool.close()


if __name__ == "__main__":
    main(Disturbance(**json.loads(sys.argv[1])), json.loads(sys.argv[2]))
