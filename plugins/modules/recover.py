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
  - Use this module when no node accepts writes, when several do (split brain), or when the Sentinels report the wrong
    master. It finds the node with the newest data, demotes any other master, promotes that node, and points the
    Sentinels and replicas to it. It does not start servers.
  - It leaves a deployment alone if it is healthy or will heal by itself. If the master is down, Sentinel normally gets
    the chance to fail over first.
  - A node whose data could be overwritten is put on I(hold), which stops it from resyncing from another node. This
    counts as a change, even if the module then refuses to go on. Run the module again to release a hold.
  - If it cannot prove that one node has all the writes of the others, it refuses. You then choose a O(target), and
    either keep the other nodes' data with O(keep_diverged) or discard it with O(accept_loss).
  - It replaces an unreachable master only if a replica is shown to be current, and the master is shown to be gone.
    Otherwise it refuses, and prints the command with which you give up that master. O(target) or O(accept_loss) is that
    consent.
  - It also refuses if it cannot reach the master but a replica or a Sentinel still can. For the exact rules and waiting
    times, see docs/internals/recovery.md.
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
    details:
      - Shows the nodes and which one it would choose, and tests the permissions. It puts no node on hold, so it
        protects no data. It does not wait for Sentinel or for nodes that are loading.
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
      - Nodes to examine in addition to those that the Sentinels list, each as C(host:port). For a host without a port,
        the master's port is used.
      - Use the addresses at which the Sentinels and the other nodes reach them.
    type: list
    elements: str
    default: []
  target:
    description:
      - The node to make the master, as C(host:port), or a host that has one node. By default it is the node with the
        newest data.
      - If the master is unreachable, naming a target gives up the writes that only that master has.
    type: str
  keep_diverged:
    description:
      - Whether to keep nodes on hold if they may have writes that O(target) lacks. They stay readable, so that you can
        rescue their data. This takes precedence over O(accept_loss).
      - Without O(target), it makes a refused run leave all such nodes on hold. That includes nodes that would otherwise
        be released, such as the last replica.
    type: bool
    default: false
  accept_loss:
    description:
      - Whether to overwrite nodes that may have writes that O(target) lacks. B(Those writes are lost.) It also gives up
        the writes that only an unreachable master has.
      - You also need it in two cases where newer data may exist out of the module's sight. One is that fewer than a
        majority of the Sentinels are reachable. The other is that a node is unreachable, and the chosen node is empty
        or has not connected to a master since it started.
    type: bool
    default: false
  min_sentinels:
    description:
      - Number of Sentinels that must respond. From 1 to 1000. By default a majority.
      - Fewer than a majority also need O(accept_loss), because the others may have a master.
      - Setting it also confirms that an unreachable master is gone. It does not allow promoting a replica that has
        missed writes.
    type: int
  rewrite_config:
    description:
      - Whether the nodes save their roles and holds with C(CONFIG REWRITE).
    type: bool
    default: true
  timeout:
    description:
      - Time in seconds to wait for Sentinel's own failover, for nodes that are loading or stalled, and for the replicas
        to follow the new master. From 5 to 86400.
    type: float
    default: 120.0
  _plan_only:
    description:
      - Internal to the role, and may change in any release. Whether to hold, wait and compare, but change no role.
    type: bool
    default: false
  _approved:
    description:
      - Internal to the role, and may change in any release. The master of an approved plan, then the nodes that it
        overwrites.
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
    - V(switched) after a recovery, V(unchanged) if none is needed or the deployment heals by itself, and V(planned) in
      check mode.
    - After a failure it is V(refused), V(aborted) if the masters got their roles back, or V(incomplete) if a node was
      promoted. A refusal may have held nodes.
  returned: always
  type: str
  sample: switched
old_master:
  description: The master that the Sentinels reported. Null if they disagreed or did not answer. If Sentinel fails over
    while the run waits, this is already the new master.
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
    - True only if it is proved that no acknowledged write was lost. That cannot be proved after a master has died or
      restarted.
    - Null if nothing was recovered.
  returned: always
  type: bool
  sample: false
lossless_reason:
  description: The reason for RV(lossless), or what a plan may lose. Otherwise null.
  returned: always
  type: str
  sample: 192.0.2.21:6379 does not answer, and any writes that only it has are lost
nodes:
  description: The state of each node when the new master was chosen. For an unreachable node, most values are null.
  returned: always
  type: list
  elements: dict
  contains:
    address:
      description: The node, as C(host:port).
      type: str
    role:
      description: V(master), V(replica), V(loading), or V(silent) if it is unreachable.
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
  description: Whether it is V(proved), V(likely) or V(unknown) that the chosen node has the best data of the loaded
    nodes. Null if none was chosen.
  returned: always
  type: str
  sample: proved
suggested_target:
  description:
    - The node that probably has the best data, judging by a comparison of the keys. Set only if RV(certainty) is
      V(likely) and you gave no O(target).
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
      description: The percentage of keys that were read.
      type: int
    pairs:
      description:
        - For two nodes C(here) and C(there), the numbers of keys that are C(only_here), C(only_there), C(different),
          C(same) and C(unknown), and whether the nodes are proved C(equal).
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
  description: The nodes that are on hold when the run ends.
  returned: always
  type: list
  elements: str
  sample: []
kept:
  description: The nodes that were deliberately left on hold, because their data differs from that of RV(new_master).
  returned: always
  type: list
  elements: str
  sample: []
endangered:
  description: The nodes whose data is at risk and that are not on hold, for example because of check mode.
  returned: always
  type: list
  elements: str
  sample: []
discarded:
  description: The nodes whose own data are overwritten because of O(accept_loss), or because an interrupted run gave
    them up.
  returned: always
  type: list
  elements: str
  sample: []
growing:
  description: Those of RV(discarded) that took writes while the plan was made, so that the loss grows. Empty unless the
    outcome is V(planned).
  returned: always
  type: list
  elements: str
  sample: []
  version_added: 1.1.0
silent:
  description: The unreachable nodes that could come back as masters.
  returned: always
  type: list
  elements: dict
  contains:
    address:
      description: The node, as C(host:port).
      type: str
    advice:
      description: What to do before you start it again.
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
  description: Error code, from docs/reference/errors.md. Null on success.
  returned: always
  type: str
  sample: target_needed
remedy:
  description:
    - How to fix the error. Null on success.
    - Any commands in it are also listed in C(remedy_commands), ready to paste. If the run kept nodes on hold, that key
      has the commands to bring them back into the deployment.
  returned: always
  type: str
  sample: The recovery is unfinished. Check the servers named here, then run recover again.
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
    """Validate the parameters, make the best surviving node (or ``target``) the only master, and return the result."""
    params = module.params
    check_ranges(params)
    nodes = read("nodes", addresses.servers_or_hosts, [node for node in params["nodes"] if not is_blank(node)])
    target = read("target", addresses.one, params["target"])
    request = RecoverRequest(
        master_name(params),
        tuple(Address(node.host, node.port or 0) for node in nodes),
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
