#!/usr/bin/python
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Ansible module: make the node with the newest data the only master, when Sentinel cannot."""

from __future__ import annotations

DOCUMENTATION = r"""
module: recover
short_description: Make the node with the newest data the only master when Sentinel cannot
version_added: 1.0.0
description:
  - Use it when no node takes writes, several do, or the Sentinels report the wrong one.
  - It leaves alone a deployment that is healthy or heals by itself, as after a restart of the master from its append-only file, the return of an
    old master that has taken no write, or a restart of a replica. The exception is a master that has lost more than half of its keys.
  - Chooses by replication history, or by a comparison that proves the data equal. It then demotes the other masters, promotes that node, and points the
    Sentinels and the replicas to it. It starts no server.
  - It holds nodes whose data are in danger, and reports a change. A held node copies no master, and Sentinel normally does not promote it. A run
    leaves a hold on purpose only if something shows that the node has writes which the master lacks, and only this module ends it.
  - If no node is proved to have every write of the others, it refuses, and asks for O(target) with O(keep_diverged) or O(accept_loss).
  - Without O(target) or O(accept_loss), it leaves an unreachable master to Sentinel, if Sentinel will mark it down at
    least 10 s before O(timeout) ends. Otherwise a master that refuses connections gets 30 s to restart. The module
    goes on sooner if Sentinels that can elect a leader have no replica to promote, or have seen the master down for 10 s.
  - If the master times out and the Sentinels cannot elect a leader, the master may be alive behind a network partition.
    The module then refuses, unless you confirm the promotion with O(target), O(accept_loss) or O(min_sentinels).
  - It waits for nodes that load, for a silent master that no Sentinel sees down, and for a failover that is making progress.
    A replica that has outlived a master which loads a snapshot is usually promoted at once.
  - It refuses while a replica or a Sentinel still hears a master that does not answer the module. It leaves nodes of other deployments alone.
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.connection
  - redis_ha.sentinel.connection.action_group
  - redis_ha.sentinel.brief
  - redis_ha.sentinel.attributes
  - redis_ha.sentinel.attributes.idempotent
  - redis_ha.sentinel.attributes.no_async
attributes:
  action:
    description: Shows the table of nodes and each step while the module runs on the controller.
    support: full
  check_mode:
    details: Returns the table of nodes and the choice, and tries the permissions. It holds nothing, and waits neither for Sentinel nor for nodes that load.
  diff_mode:
    details: Shows the roles that change, and the master that each Sentinel reports.
    support: full
options:
  master_name:
    description:
      - Name of the master in Sentinel.
    type: str
    required: true
  nodes:
    description:
      - Further nodes of this master, beyond those that the Sentinels list, each as C(host:port). A host without a port gets the port of the master.
      - Use the addresses at which the Sentinels and the other nodes reach them.
    type: list
    elements: str
    default: []
  target:
    description:
      - The node to make the master, as C(host:port), or a host that has one node. By default it is the node with the newest data.
    type: str
  keep_diverged:
    description:
      - Whether nodes that may have writes which O(target) lacks stay held and readable beside it. It wins over O(accept_loss).
      - Without O(target), whether a refusal leaves every such node held, even equal ones, the last replica, and replicas without a master.
    type: bool
    default: false
  accept_loss:
    description:
      - Whether to overwrite nodes that may have writes which O(target) lacks.
      - It is also required if fewer than a majority of the Sentinels answer, or if a node does not answer and the chosen one is empty or has had
        no link since it started.
    type: bool
    default: false
  min_sentinels:
    description:
      - Number of Sentinels that must respond. From 1 to 1000. By default a majority.
      - Fewer than a majority also need O(accept_loss), because the others may have a master.
      - Setting it also allows replacing a master that times out while the Sentinels cannot elect a leader.
    type: int
  rewrite_config:
    description:
      - Whether the nodes save their roles and holds with C(CONFIG REWRITE).
    type: bool
    default: true
  timeout:
    description:
      - Time in seconds to wait for Sentinel, for nodes that load or stall, and for the other nodes to follow. From 5 to 86400.
    type: float
    default: 120.0
  _plan_only:
    description:
      - Internal to the role, and may change in any release. Whether to hold, wait and compare, but change no role.
    type: bool
    default: false
  _approved:
    description:
      - Internal to the role, and may change in any release. The master of an approved plan, then the nodes that it overwrites.
    type: list
    elements: str
    default: []
notes:
  - If a run is killed, nodes may refuse writes until the next run, which finishes the recovery.
seealso:
  - module: redis_ha.sentinel.failover
  - module: redis_ha.sentinel.status_info
"""

EXAMPLES = r"""
- name: Recover a master whose Sentinels know no replica
  redis_ha.sentinel.recover:
    sentinels: ["192.0.2.11:26379", "192.0.2.12:26379", "192.0.2.13:26379"]
    master_name: mymaster
    nodes: ["192.0.2.21:6379", "192.0.2.22:6379", "192.0.2.23:6379"]
  delegate_to: localhost

- name: Choose one of two masters, and keep the data of the other
  redis_ha.sentinel.recover:
    sentinels: ["192.0.2.11:26379", "192.0.2.12:26379", "192.0.2.13:26379"]
    master_name: mymaster
    target: 192.0.2.22:6379
    keep_diverged: true
  delegate_to: localhost
"""

RETURN = r"""
outcome:
  description:
    - V(switched) after a recovery, V(unchanged) if none is needed or the deployment heals by itself, and V(planned) in check mode.
    - After a failure it is V(refused), V(aborted) if the masters got their roles back, or V(incomplete) if a node was promoted.
      A refusal may have held nodes.
  returned: always
  type: str
  sample: switched
old_master:
  description: The master that the Sentinels reported. Null if they disagreed or did not answer.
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
  description: The master after the run, or the planned one. Null after V(refused) and V(aborted).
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
lossless:
  description:
    - True only if it is proved that no acknowledged write was lost. That cannot be proved after a master has died or restarted.
    - Null if nothing was recovered.
  returned: always
  type: bool
  sample: false
lossless_reason:
  description: The reason for RV(lossless), or what a plan may lose. Otherwise null.
  returned: always
  type: str
  sample: 192.0.2.21:6379 does not answer, and writes that only it has are lost
nodes:
  description: The nodes as they were when the choice was made. Values that a silent node does not report are null.
  returned: always
  type: list
  elements: dict
  contains:
    address:
      description: The node, as C(host:port).
      type: str
    role:
      description: V(master), V(replica), V(loading) or V(silent).
      type: str
    follows:
      description: The master that a replica follows.
      type: str
    replid:
      description: Its replication id.
      type: str
    replid2:
      description: Its previous replication id, if it has one.
      type: str
    offset:
      description: Its replication offset.
      type: int
    second_offset:
      description: The first offset that does not belong to the previous id.
      type: int
    key_count:
      description: The number of its keys.
      type: int
    write_count:
      description: How many common write commands it has run since its statistics were reset.
      type: int
      version_added: 1.1.0
    uptime_s:
      description: Its uptime in seconds.
      type: int
    covered:
      description: Whether the chosen node is known to have all its writes.
      type: bool
    held:
      description: Whether it is held.
      type: bool
    save_command:
      description: The shell command that makes it save its data.
      type: str
    detail:
      description: The reason for RV(nodes[].covered).
      type: str
  sample: [{address: "192.0.2.22:6379", role: replica, offset: 51234, key_count: 500, covered: true}]
table:
  description: RV(nodes) and RV(comparison) as lines of text.
  returned: always
  type: list
  elements: str
  sample: []
certainty:
  description: Whether it is V(proved), V(likely) or V(unknown) that the chosen node has the best data of the loaded nodes. Null if none was chosen.
  returned: always
  type: str
  sample: proved
suggested_target:
  description: The node that the comparison speaks for. Null unless RV(certainty) is V(likely) and no O(target) was given.
  returned: always
  type: str
  sample: 192.0.2.22:6379
comparison:
  description: How the data differ. Null if they were not compared.
  returned: always
  type: dict
  contains:
    complete:
      description: Whether all keys were read in time.
      type: bool
    covered_percent:
      description: How many of the keys were read.
      type: int
    pairs:
      description:
        - For two nodes C(here) and C(there), the numbers of keys that are C(only_here), C(only_there), C(different), C(same) and C(unknown),
          and whether the nodes are proved C(equal).
      type: list
      elements: dict
    unread:
      description: The C(address) of each node that could not be read, and the C(reason).
      type: list
      elements: dict
    changed:
      description: The nodes whose data may have changed meanwhile.
      type: list
      elements: str
  sample: {complete: true, covered_percent: 100, pairs: [], unread: [], changed: []}
held:
  description: The nodes that are held when the run ends.
  returned: always
  type: list
  elements: str
  sample: []
kept:
  description: The nodes that stay held beside RV(new_master), with their own data.
  returned: always
  type: list
  elements: str
  sample: []
endangered:
  description: The nodes that should be held and are not, for example in check mode.
  returned: always
  type: list
  elements: str
  sample: []
discarded:
  description: The nodes whose own data are overwritten because of O(accept_loss), or because an interrupted run gave them up.
  returned: always
  type: list
  elements: str
  sample: []
growing:
  description: Those of RV(discarded) that took writes while the plan was made, so that the loss grows. Empty unless the outcome is V(planned).
  returned: always
  type: list
  elements: str
  sample: []
  version_added: 1.1.0
silent:
  description: The nodes that do not answer, and could return as masters.
  returned: always
  type: list
  elements: dict
  contains:
    address:
      description: The node, as C(host:port).
      type: str
    advice:
      description: What to do before it starts.
      type: str
  sample: []
notes:
  description: Notes and warnings that do not fail the task.
  returned: always
  type: list
  elements: str
  sample: []
progress:
  description: The lines that were shown during the run.
  returned: always
  type: list
  elements: str
  sample: []
error:
  description: A code from the list of errors in the documentation of the collection. Null on success.
  returned: always
  type: str
  sample: target_needed
remedy:
  description:
    - How to fix the error. Null on success.
    - If it has commands, the controller lists them in the key C(remedy_commands), ready to paste. After a run that has kept nodes, that
      key has the commands of C(msg) which make the deployment whole.
  returned: always
  type: str
  sample: Fix it, and rerun.
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._ansible.answers import OF_RECOVER
from ..module_utils._ansible.argspec import RECOVER
from ..module_utils._ansible.module import run_module, stop_on_signals
from ..module_utils._ansible.ranges import check_ranges
from ..module_utils._ansible.read_options import master_name, read
from ..module_utils._client.pool import ConnectionPool
from ..module_utils._input import addresses
from ..module_utils._input.lists import is_blank
from ..module_utils._membership.module import job_of
from ..module_utils._model.address import Address
from ..module_utils._recover.choice import RecoverRequest
from ..module_utils._recover.main import recover
from ..module_utils._recover.result import empty_result


def run(module: AnsibleModule, pool: ConnectionPool) -> dict[str, Any]:
    """Read the options, and recover."""
    params = module.params
    check_ranges(params)
    nodes = read("nodes", addresses.servers_or_hosts, [it for it in params["nodes"] if not is_blank(it)])
    target = read("target", addresses.one, params["target"])
    request = RecoverRequest(
        master_name(params),
        tuple(Address(it.host, it.port or 0) for it in nodes),
        Address(target.host, target.port or 0) if target else None,
        params["accept_loss"],
        params["min_sentinels"],
        params["keep_diverged"],
        params["_plan_only"],
        tuple(params["_approved"]),
    )
    with job_of(module, pool) as job:
        return recover(job, request, stop_on_signals())


def main() -> None:
    """Entry point."""
    run_module(RECOVER, run, {**empty_result(), "notes": [], "progress": []}, OF_RECOVER)


if __name__ == "__main__":
    main()
