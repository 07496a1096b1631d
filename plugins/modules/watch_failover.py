#!/usr/bin/python
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Ansible module: watch Sentinel fail over an unreachable master, and time each phase."""

from __future__ import annotations

DOCUMENTATION = r"""
module: watch_failover
short_description: Watch an automatic Sentinel failover, and time each phase
version_added: 1.0.0
description:
  - Polls every node and every Sentinel many times a second, until the master has stopped responding, Sentinel has
    promoted a replica, and all other replicas follow it.
  - If the new master still has too few replicas for C(min-replicas-to-write), the module keeps watching until it
    accepts writes. It gives up, without failing, when O(timeout) expires or the old master has been down for another 20
    seconds.
  - All times are measured from the last reply of the old master, by the clock of the host that runs the module.
  - Sends only read-only commands. To see a failover, stop the master while the module is running, as the role
    P(redis_ha.sentinel.drill#role) does.
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.connection
  - redis_ha.sentinel.connection.action_group
  - redis_ha.sentinel.brief
  - redis_ha.sentinel.attributes
  - redis_ha.sentinel.master_name
attributes:
  async:
    description: Can run in the background, which is its intended use.
    support: full
  check_mode:
    details:
      - Finds the master, and does not watch.
options:
  expected_master:
    description:
      - The node that must be the master now, as C(host:port). If another node is the master, the module fails
        immediately. Empty for any.
    type: str
  stop_timeout:
    description:
      - Time in seconds to wait for the master to stop responding. From 1 to 3600.
    type: float
    default: 60.0
  timeout:
    description:
      - Time in seconds to wait, after the master has stopped, until every other replica follows the new master. From 5
        to 86400.
    type: float
    default: 300.0
  ready_file:
    description:
      - A file on the host that runs the module. The module writes C(watching) to it when it is ready, and C(over) when
        the failover is complete or the module fails. The old master may be started then. The file's directory should be
        private to the user.
      - In check mode, the file is not written.
    type: path
seealso:
  - module: redis_ha.sentinel.failover
"""

EXAMPLES = r"""
- name: Watch in the background
  redis_ha.sentinel.watch_failover:
    sentinels: ["192.0.2.11:26379"]
    master_name: mymaster
    expected_master: 192.0.2.21:6379
    ready_file: /run/drill/ready
  async: 400
  poll: 0
  delegate_to: localhost
  register: watch

- name: Stop the master when the watch has begun
  ansible.builtin.wait_for:
    path: /run/drill/ready
    search_regex: watching
  delegate_to: localhost
"""

RETURN = r"""
old_master:
  description: The master that stopped responding, or is expected to.
  returned: when the deployment could be asked
  type: dict
  contains:
    host:
      description: Host, as Sentinel shows it.
      type: str
    port:
      description: Port.
      type: int
  sample: {host: 192.0.2.21, port: 6379}
new_master:
  description: The master that every Sentinel reports afterwards. Null if there is none yet.
  returned: when the deployment could be asked
  type: dict
  contains:
    host:
      description: Host, as Sentinel shows it.
      type: str
    port:
      description: Port.
      type: int
  sample: {host: 192.0.2.22, port: 6379}
stopped_at:
  description: Time of the old master's last reply, in UTC. Null if it has not stopped responding.
  returned: always
  type: str
  sample: "2026-10-05T02:00:00.123Z"
figures_ms:
  description: Milliseconds from the last answer of the old master. Null for what has not happened.
  returned: always
  type: dict
  contains:
    detected:
      description: Until the first Sentinel marks it as down (C(+sdown)).
      type: float
    agreed:
      description: Until the Sentinels agree on that (C(+odown)).
      type: float
    elected:
      description: Until a Sentinel is elected to lead (C(+elected-leader)).
      type: float
    promoted:
      description: Until a replica is a master.
      type: float
    named:
      description: Until every reachable Sentinel reports the new master.
      type: float
    followed:
      description: Until all the other replicas follow the new master, with their links up.
      type: float
  sample: {detected: 5120.3, agreed: 5180.0, elected: 5290.1, promoted: 5510.7, named: 6530.2, followed: 6610.9}
write_gap_ms:
  description: The write pause, until every Sentinel reported the new master and it accepted writes. Null if that was
    not seen.
  returned: always
  type: float
  sample: 6530.2
missing_bytes:
  description:
    - Lower bound of the replication bytes that the new master never received from the old one. Null if unknown.
    - An automatic failover cannot recover them. C(0) does not prove that nothing was lost.
  returned: always
  type: int
  sample: 0
timeline:
  description: What happened from the last answer of the old master on, in chronological order.
  returned: always
  type: list
  elements: dict
  contains:
    at_ms:
      description: Milliseconds since that answer.
      type: float
    who:
      description: C(sentinel host:port) or C(node host:port).
      type: str
    what:
      description: What it published, or what changed there.
      type: str
  sample: []
notes:
  description: Notes, for example on a Sentinel that sends no events.
  returned: always
  type: list
  elements: str
  sample: []
error:
  description:
    - V(master_not_stopped) if the master kept responding, V(master_came_back) if it returned before a failover,
      V(watch_timeout) if O(timeout) expired, or another code from docs/reference/errors.md. Null on success.
  returned: always
  type: str
  sample: master_not_stopped
remedy:
  description: How to fix the error. Null on success.
  returned: always
  type: str
  sample: Check the stop command.
remedy_commands:
  description: The commands in RV(remedy), ready to paste. Other remedies in the result have this key, too.
  returned: when the remedy has commands
  type: list
  elements: str
  sample: ["ansible localhost -m redis_ha.sentinel.recover -a 'sentinels=192.0.2.11:26379 master_name=mymaster'"]
"""

import contextlib
import os
import time
from collections.abc import Iterator
from itertools import islice
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._ansible.answers import OF_WATCH
from ..module_utils._ansible.argspec import WATCH
from ..module_utils._ansible.module import run_module
from ..module_utils._ansible.read_options import addresses, master_name
from ..module_utils._client.clock import Clock, utc
from ..module_utils._client.polling import polling_loop
from ..module_utils._client.pool import ConnectionPool
from ..module_utils._client.snapshots import take_snapshot
from ..module_utils._info.output import require_master
from ..module_utils._model.address import Address
from ..module_utils._model.errors import RefusedError
from ..module_utils._model.snapshot import Snapshot
from ..module_utils._watch.poller import Poller
from ..module_utils._watch.timing import (
    STAGES,
    Watched,
    WatchState,
    figures_ms,
    is_write_pause_worth_watching,
    missing_bytes,
    new_master,
    stopped_s,
    timeline_of,
    verdict,
    writable_s,
    write_gap_ms,
)

POLL_S = 0.05
NOTHING: dict[str, Any] = {
    "stopped_at": None,
    "figures_ms": dict.fromkeys(STAGES),
    "write_gap_ms": None,
    "missing_bytes": None,
    "timeline": [],
    "notes": [],
    "error": None,
    "remedy": None,
}


def _failed(error: str, message: str, remedy: str) -> dict[str, Any]:
    return {"failed": True, "error": error, "msg": f"{message}. {remedy}", "remedy": remedy}


def master_to_watch(snapshot: Snapshot, expected: tuple[Address, ...]) -> Address:
    """Return the master that all Sentinels report.

    Raises:
        RefusedError: The Sentinels do not agree on a master, or it is not the one that the caller expects.
    """
    require_master(snapshot)
    master = snapshot.master_address
    if master is None:
        raise RefusedError("sentinels_disagree", "the Sentinels report different masters", "Check with topology_info.")
    if expected and not snapshot.same(expected[0], master):
        raise RefusedError(
            "expected_master_mismatch",
            f"the master is {master}, not {expected[0]} as expected",
            "Check expected_master. If it was right, find out what moved the master before you continue.",
        )
    return master


def shown(seen: Watched, later: Watched) -> dict[str, Any]:
    """Build the module's result, with the timings and the timeline of the observed failover.

    ``seen`` has the observations up to the end of the failover, and ``later`` those up to the end of the write pause.
    """
    new = new_master(seen)
    result = {**NOTHING, "changed": False, "old_master": seen.old_master.as_result()}
    result["new_master"] = new.as_result() if new else None
    since_s = stopped_s(seen)
    if since_s is None:
        return result
    figures = figures_ms(seen, since_s)
    return {
        **result,
        "stopped_at": utc(time.time() - (time.monotonic() - since_s)),
        "figures_ms": {**dict.fromkeys(STAGES), **figures},
        "write_gap_ms": write_gap_ms(figures, since_s, writable_s(later, new)),
        "missing_bytes": missing_bytes(seen),
        "timeline": timeline_of(later, since_s),
    }


def conclusion(how: str, seen: Watched, params: dict[str, Any]) -> dict[str, Any]:
    """Return the result's error keys if Sentinel's failover was not seen to complete; otherwise an empty dictionary.

    ``how`` is the final ``WatchState``, such as that the master never stopped. ``seen`` has the observations, and
    ``params`` the module's options.
    """
    if how == WatchState.DONE:
        return {}
    if how == WatchState.NOT_STOPPED:
        return _failed(
            "master_not_stopped",
            f"the master {seen.old_master} did not stop within {params['stop_timeout']:g} s",
            "Check the stop command.",
        )
    if how == WatchState.CAME_BACK:
        return _failed(
            "master_came_back",
            f"the master {seen.old_master} answers again, and the Sentinels have not agreed on a new master",
            "Keep it down for longer than down-after-milliseconds, until the failover ends. Check whether something"
            " restarts it, such as Restart= in its systemd unit.",
        )
    return _failed(
        "watch_timeout",
        f"{params['timeout']:g} s after the master stopped responding, no complete failover was seen",
        "Check topology_info and the logs of the Sentinels.",
    )


@contextlib.contextmanager
def signal_through_file(path: str | None) -> Iterator[Any]:
    """Yield a function that appends "watching" to the file at ``path``, and append "over" when the block ends.

    This tells the caller when to stop and restart the master. Without a path, nothing is written.
    """

    def say(word: str) -> None:
        if path:
            file = os.open(path, os.O_WRONLY | os.O_APPEND | os.O_CREAT | os.O_NOFOLLOW, 0o600)
            try:
                os.write(file, f"{word}\n".encode())
            finally:
                os.close(file)

    try:
        yield lambda: say("watching")
    finally:
        with contextlib.suppress(OSError):
            say("over")


def watch_write_pause(poller: Poller, seen: Watched, timeout_s: float) -> Watched:
    """Keep polling after a failover while the new master lacks the replicas that it needs to accept writes.

    Return all observations, including those in ``seen``.
    """
    new, later = new_master(seen), seen
    for waited_s in polling_loop(Clock(), POLL_S, deadline_s=(stopped_s(seen) or seen.began_s) + timeout_s):
        later = poller.watched()
        if not is_write_pause_worth_watching(later, new, waited_s):
            break
    return later


def watch(module: AnsibleModule, pool: ConnectionPool) -> dict[str, Any]:
    """Watch Sentinel's automatic failover until it completes or clearly will not, and return its timings."""
    params = module.params
    with contextlib.ExitStack() as until_over:
        say_ready = until_over.enter_context(signal_through_file(None if module.check_mode else params["ready_file"]))
        name = master_name(params)
        expected = addresses("expected_master", [params["expected_master"] or ""])
        snapshot = take_snapshot(pool, name, also=expected)
        master = master_to_watch(snapshot, expected)
        if module.check_mode:
            return {**NOTHING, "changed": False, "old_master": master.as_result(), "new_master": None}
        with Poller(pool, snapshot, master) as poller:
            say_ready()
            # The poller has seen nothing before the first sleep.
            for _waited_s in islice(polling_loop(Clock(), POLL_S), 1, None):
                seen = poller.watched()
                how = verdict(seen, time.monotonic(), params["stop_timeout"], params["timeout"])
                if how != WatchState.WAIT:
                    break
            notes, later = list(poller.unsubscribed.values()), seen
            if how == WatchState.DONE:
                # The caller starts the old master when it reads "over", and writes may not resume without that replica.
                until_over.close()
                later = watch_write_pause(poller, seen, params["timeout"])
                if writable_s(later, new_master(seen)) is None:
                    notes.append(f"{new_master(seen)} still refuses writes: its min-replicas-to-write is not met")
        if how == WatchState.NOT_STOPPED and new_master(seen) is None and poller.has_old_master_restarted():
            how = WatchState.CAME_BACK
        return {**shown(seen, later), "notes": notes, **conclusion(how, seen, params)}


def main() -> None:
    """Entry point."""
    run_module(WATCH, watch, NOTHING, answer=OF_WATCH)


if __name__ == "__main__":
    main()
