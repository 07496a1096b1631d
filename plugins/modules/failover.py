#!/usr/bin/python
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Ansible module: move the master of a Redis or Valkey deployment under Sentinel."""

from __future__ import annotations

DOCUMENTATION = r"""
module: failover
short_description: Switch over a Redis or Valkey master under Sentinel without losing a write
version_added: 1.0.0
description:
  - Makes a replica the master, verifies the result, and reports what happened.
  - By default it pauses writes on the old master (the I(fence)), waits for the replica to catch up, and demotes the old
    master before it promotes the new one. No acknowledged write is lost. Clients reconnect, and may have to retry.
  - The module checks the deployment first. If a check fails, it changes nothing and lists all problems. If a run is
    interrupted, the next one completes it or rolls it back.
  - Set O(target) or O(avoid) to make the task idempotent. For more checks, hooks and a report, use the role
    P(redis_ha.sentinel.failover#role).
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.connection
  - redis_ha.sentinel.connection.action_group
  - redis_ha.sentinel.brief
  - redis_ha.sentinel.move
  - redis_ha.sentinel.attributes
  - redis_ha.sentinel.attributes.idempotent
  - redis_ha.sentinel.attributes.no_async
  - redis_ha.sentinel.master_name
attributes:
  action:
    description:
      - Prints each step as it begins. If the module runs on another host, only the start and the outcome are printed.
    support: full
  diff_mode:
    support: full
  idempotent:
    support: partial
    details:
      - With O(target) or O(avoid), a second run changes nothing. With O(expected_master) but no O(target), a second run
        fails. With none of these options, every run moves the master again.
options:
  target:
    description:
      - The replica to promote, as C(host:port) or as an inventory host. You can leave out the port if the host has only
        one node. If it is already the master, nothing is done. A target on a host in O(avoid) is always refused.
      - By default the module chooses the best eligible replica, as described in the notes.
    type: str
  avoid:
    description:
      - Hosts to move the master away from, by name or IP address. The master is moved only if it is on one of them.
      - The module chooses no replica on these hosts. If the module's host stalls, Sentinel may promote one. The run
        then makes a second switchover, so writes pause twice, or fails if it cannot.
    type: list
    elements: str
    default: []
  expected_master:
    description:
      - The node that you expect to be the master now, as C(host:port). If another node is the master, the task fails
        without changing anything. Use it to make sure that nothing has moved since you made your plan.
      - An interrupted switchover that started from another master is completed only if it leads to O(target), or away
        from the hosts in O(avoid).
    type: str
  save_roles:
    description:
      - Whether to save the nodes' current roles even if the master does not need to move. Set it once after a run was
        killed. It sends C(CONFIG REWRITE) to every node whose role has changed since that node started.
      - Without it, a run that moves nothing rewrites a file only if there are signs that a role was not saved. That is
        because a rewrite overwrites any edits of the file that are waiting for a restart.
      - Has no effect if O(rewrite_config=false).
    type: bool
    default: false
    version_added: 1.1.0
notes:
  - Without O(target), the module skips replicas that are cordoned (see M(redis_ha.sentinel.cordon)), lack data, or
    differ from the master in a way that would break applications. While the master is up, it also skips those that
    could not meet C(min-replicas-to-write).
  - Among the rest, it prefers replicas without a risky difference from the master, then those in O(prefer), then the
    lowest C(replica-priority). Next comes the version (the master's, then newer, then older), or the highest offset if
    the master is dead. Ties go to a replica that is not writing its first append-only file, then to the fewest other
    differences, Valkey's C(availability-zone), and the run id.
  - If the host that runs the module is very slow, Sentinel may promote a replica other than O(target). No write is
    lost, and the module then switches over a second time.
seealso:
  - module: redis_ha.sentinel.topology_info
"""

EXAMPLES = r"""
- name: Move the master to the best replica; each run moves it again
  redis_ha.sentinel.failover:
    sentinels: ["192.0.2.11:26379"]
    master_name: mymaster
  delegate_to: localhost
  run_once: true

- name: Move the master off a host that is about to be patched, in a play with serial 1
  redis_ha.sentinel.failover:
    sentinels: ["192.0.2.11:26379", "192.0.2.12:26379"]
    master_name: mymaster
    avoid: ["{{ inventory_hostname }}"]
  delegate_to: localhost
  become: false

- name: Move it to a specific replica, if the master is still where we think it is
  redis_ha.sentinel.failover:
    sentinels: ["192.0.2.11:26379"]
    master_name: mymaster
    target: 192.0.2.22:6379
    expected_master: 192.0.2.21:6379
  delegate_to: localhost
  run_once: true
  register: moved

- name: Show what a run would do, and change nothing
  redis_ha.sentinel.failover:
    sentinels: ["192.0.2.11:26379"]
    master_name: mymaster
  check_mode: true
  delegate_to: localhost
  run_once: true
"""

RETURN = r"""
outcome:
  description:
    - "V(switched): the master moved."
    - "V(unchanged): the master was already in the right place, or the run only cleaned up after an interrupted one."
    - "V(planned): in check mode, the master would move."
    - "V(refused): the switchover never started."
    - "V(aborted): it started and was rolled back."
    - "V(incomplete): the master has usually moved, but a step is left, such as repointing a replica."
    - "V(unknown): the module could not tell how it ended. Writes may be failing now."
    - The last four fail the task; see docs/runbooks/run-failed.md.
  returned: always
  type: str
  sample: switched
phase:
  description:
    - The step in which the run ended. The steps are described in docs/internals/protocol.md.
    - It is V(check) if a check refused the switchover, and V(options) if an option is invalid.
  returned: always
  type: str
  sample: settle
error:
  description: Error code, from docs/reference/errors.md. Null on success.
  returned: always
  type: str
  sample: target_lagging
remedy:
  description:
    - How to fix the error. Null on success.
    - Any commands in it are also listed in C(remedy_commands), ready to paste.
  returned: always
  type: str
  sample: Wait until it has caught up, or raise max_lag_bytes.
seen:
  description:
    - Details of the failure. C(reasons) lists every reason for a refusal, and C(unwritable) the nodes that could not
      save their configuration. If no node accepts writes, C(outage) says why.
  returned: when the task fails, or a node cannot save its role
  type: dict
  sample: {}
understood:
  description: One-line summary of the request, as the module parsed it.
  returned: always
  type: str
  sample: master mymaster; target any; away from 192.0.2.21; expected any; strategy auto; promotion auto
request:
  description: The options that were given, by name.
  returned: always
  type: dict
  sample: {master_name: mymaster}
strategy:
  description: The strategy that was used. Null if none was.
  returned: always
  type: str
  sample: fenced
promotion:
  description:
    - "Who promoted the new master: V(program) for this module, or V(sentinel). Null if there was no promotion."
  returned: always
  type: str
  sample: program
promotion_reason:
  description: The reason for RV(promotion). Null if nobody promotes.
  returned: always
  type: str
  sample: Sentinel 192.0.2.11:26379 and the others accept a hello
old_master:
  description: The master before the switchover. Null if it could not be determined.
  returned: always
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
  description:
    - The master after the run. After V(refused) and V(aborted) it is the old master. Null if it could not be
      determined.
    - In check mode, and if the outcome is V(unknown), it may be the planned one.
  returned: always
  type: dict
  contains:
    host:
      description: Host, as Sentinel shows it.
      type: str
    port:
      description: Port.
      type: int
  sample: {host: 192.0.2.22, port: 6379}
leader:
  description: The Sentinel that led the failover. Null if none did.
  returned: always
  type: str
  sample: 192.0.2.12:26379
plan:
  description: The planned action and its steps. Null if the run was refused before planning.
  returned: always
  type: dict
  contains:
    action:
      description:
        - V(move) for a new switchover, or V(nothing) if there is nothing to do.
        - V(finish) completes an interrupted run. V(join) follows a failover in progress. V(repair) only restores
          settings that an interrupted run left.
      type: str
    strategy:
      description: V(fenced), V(coordinated) or V(plain). Empty if nothing is moved.
      type: str
    old_master:
      description: The master before the switchover.
      type: dict
      contains:
        host:
          description: Host, as Sentinel shows it.
          type: str
        port:
          description: Port.
          type: int
    new_master:
      description: The replica to promote. Null if none is.
      type: dict
      contains:
        host:
          description: Host, as Sentinel shows it.
          type: str
        port:
          description: Port.
          type: int
    siblings:
      description: The other replicas that Sentinel could choose, each as C(host:port). They have to catch up, too.
      type: list
      elements: str
    lagging:
      description: Replicas that Sentinel could choose, but that lag or are not eligible, each as
        C(host:port).
      type: list
      elements: str
    leaders:
      description: The Sentinels that could lead the failover, the best first, each as C(host:port).
      type: list
      elements: str
    promotion:
      description: Who is to promote, V(program) or V(sentinel). Null if no replica is promoted.
      type: str
    promotion_reason:
      description: The reason for RV(plan.promotion). Null if no replica is promoted.
      type: str
    steering:
      description:
        - The temporary changes of C(replica-priority) that make Sentinel pick the chosen replica. Maps each address to
          its original (C(from)) and temporary (C(to)) value.
      type: dict
    repairs:
      description: What is restored after an interrupted run.
      type: list
      elements: str
    notes:
      description: Notes and warnings.
      type: list
      elements: str
    steps:
      description: The steps, in human-readable form.
      type: list
      elements: str
    fence:
      description: How writes are stopped, V(pause) or V(min_replicas). Empty without a fence.
      returned: when the master is to be moved
      type: str
    lease_ms:
      description: How long a write pause lasts if the module does not renew it, in milliseconds.
      returned: when the master is to be moved
      type: int
    expected_write_stop_ms:
      description: The usual write pause with this many connections and the measured round trips, in milliseconds.
      returned: when the master is to be moved
      type: int
    worst_case_write_stop_ms:
      description: The longest write pause while the module runs, in milliseconds. Null without a fence.
      returned: when the master is to be moved
      type: int
    write_stop_if_killed_ms:
      description:
        - The longest write pause if the module is killed at the worst moment and nobody runs it again, in milliseconds.
        - Null without a fence.
        - Also null if the write pause may last until the next run. That is so with the fence V(min_replicas), and
          before Redis 7.0 if C(down-after-milliseconds) is below 4000.
      returned: when the master is to be moved
      type: int
  sample: {action: move, strategy: fenced}
lossless:
  description:
    - True if the module verified that the new master has every write that the old master acknowledged. False if writes
      were lost, or if a loss cannot be ruled out; see RV(lossless_reason).
    - Null if the master did not move. A rollback that may have lost writes gives false.
  returned: always
  type: bool
  sample: true
lossless_reason:
  description: The reason for RV(lossless).
  returned: always
  type: str
  sample: 192.0.2.22:6379 had applied offset 4711, the last that 192.0.2.21:6379 reached when it stopped being a master
write_gap_ms:
  description:
    - How long writes were paused, in milliseconds. This does not include the time that clients take to reconnect.
    - The pause ends when the new master accepts writes, every Sentinel reports it, and the old master has answered the
      waiting writes. A slow C(CONFIG REWRITE) on the new master is added. Null if there was no fence, or if the module
      did not see the pause end.
    - If the run needed several attempts, this is the longest pause, and RV(notes) has the others.
  returned: always
  type: float
  sample: 11.4
agree_ms:
  description:
    - Milliseconds from the promotion until every Sentinel reported the new master. They are a part of RV(write_gap_ms).
    - Null if the run did not see both.
  returned: always
  type: float
  sample: 1.9
started_at:
  description: When the run began, by the clock of the host that ran it, in UTC.
  returned: always
  type: str
  sample: '2026-01-31T01:00:00.000Z'
fenced_at:
  description: When writes stopped, in UTC. Null without a fence.
  returned: always
  type: str
  sample: '2026-01-31T01:00:00.120Z'
ended_at:
  description: When the run ended, in UTC.
  returned: always
  type: str
  sample: '2026-01-31T01:00:00.410Z'
phases_ms:
  description:
    - Milliseconds spent in each step, by the name of the step, as in RV(phase).
    - C(agree) and C(steer) are always present, and are 0 if the step was not needed.
  returned: always
  type: dict
  sample: {discover: 31.0, fence: 0.9}
timeline:
  description: The events of the run, in chronological order.
  returned: always
  type: list
  elements: dict
  contains:
    at_ms:
      description: Milliseconds since the run began.
      type: float
    who:
      description: V(program) for the module, or C(sentinel host:port).
      type: str
    kind:
      description: Type of the entry. For a Sentinel event, its channel.
      type: str
    step:
      description: The step that the run was in, as in RV(phase).
      type: str
    subject:
      description: The server concerned, as C(host:port). Empty if none.
      type: str
    detail:
      description: Human-readable details.
      type: str
  sample: []
replicas:
  description: The replicas after the failover.
  returned: always
  type: list
  elements: dict
  contains:
    host:
      description: Host, as Sentinel shows it.
      type: str
    port:
      description: Port.
      type: int
    following:
      description: Whether it follows the new master with its link up.
      type: bool
    detail:
      description: Its state, or what it is waiting for.
      type: str
    resync:
      description: "The kind of resync that it needed: V(partial), V(full) or V(unknown)."
      type: str
    excused:
      description: Whether the module did not wait for it, because it was down before the run or is unreachable only
        from the module.
      type: bool
  sample: []
clients:
  description:
    - The clients that were connected to the old master, grouped by host, user and library, with the largest group
      first. Behind a proxy, the host is the proxy's.
    - After 50 groups, one row with the host V(other hosts) counts the rest. Empty if no switchover is planned.
  returned: always
  type: list
  elements: dict
  contains:
    host:
      description: Address that the connections come from.
      type: str
    user:
      description: ACL user.
      type: str
    library:
      description: Name and version of the client library. Empty before Redis 7.2, and if the client does not tell.
      type: str
    connections:
      description: Number of connections.
      type: int
    blocked:
      description: How many of them wait in a blocking read.
      type: int
    subscribed:
      description: How many of them are subscribers.
      type: int
    effect:
      description: What these clients see of a switchover, at their library's default settings. Empty without a fence.
      type: str
    reached_new_master:
      description:
        - True if these clients have made a new connection to the new master, and have left the old one. False if the
          old master still gets their writes or published messages.
        - Null if neither was seen when the run ended. Many clients reconnect later than that.
      type: bool
  sample: []
repaired:
  description: Leftovers of an interrupted run that this run restored.
  returned: always
  type: list
  elements: str
  sample: []
server_versions:
  description: Product and version of each node, by address.
  returned: always
  type: dict
  sample: {'192.0.2.21:6379': redis 7.0.15}
way_back:
  description:
    - The failback command, which moves the master back.
    - Null if the master did not move, after the error V(new_master_restarted), and if a failback would be refused or
      could lose writes. RV(notes) then says why.
  returned: always
  type: str
  sample: >-
    ansible localhost -m redis_ha.sentinel.failover -a 'sentinels=192.0.2.11:26379 master_name=mymaster
    target=192.0.2.21:6379 expected_master=192.0.2.22:6379'
notes:
  description: Notes and warnings.
  returned: always
  type: list
  elements: str
  sample: []
"""

import functools
import os

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._ansible.answers import OF_FAILOVER
from ..module_utils._ansible.argspec import FAILOVER
from ..module_utils._ansible.module import run_module, stop_on_signals
from ..module_utils._ansible.read_connection import mask_of
from ..module_utils._ansible.read_move import failover_request
from ..module_utils._ansible.short_forms import find_server
from ..module_utils._client.clock import Clock
from ..module_utils._client.pool import ConnectionPool
from ..module_utils._client.progress_file import ENTRIES_FILE, EntriesFile
from ..module_utils._client.timeline import Timeline
from ..module_utils._move.context import Run
from ..module_utils._move.main import fail_over
from ..module_utils._move.record import Record
from ..module_utils._move.result import nothing_done


def move(module: AnsibleModule, pool: ConnectionPool) -> dict[str, object]:
    """Run the switchover of one master, or only plan it in check mode, and return the module's result."""
    clock = Clock()
    request = failover_request(module.params, clock.wall_s(), functools.partial(find_server, pool))
    asked = {name: module.params[name] for name in FAILOVER}
    with EntriesFile(os.environ.get(ENTRIES_FILE), mask_of(module.params)) as entries:
        timeline = Timeline(clock, entries.put)
        run = Run(pool, request, clock, timeline, stop_on_signals(), record=Record(asked=asked))
        result = fail_over(run, check_mode=module.check_mode)
    return {**result, "notes": [*result["notes"], entries.failure]} if entries.failure else result


def main() -> None:
    """Entry point."""
    run_module(FAILOVER, move, nothing_done(), answer=OF_FAILOVER)


if __name__ == "__main__":
    main()
