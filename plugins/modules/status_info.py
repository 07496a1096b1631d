#!/usr/bin/python
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Ansible module: one row for each master, with its replicas, its Sentinels and its worst finding."""

from __future__ import annotations

DOCUMENTATION = r"""
module: status_info
short_description: Show the status of every Redis or Valkey master under Sentinel
version_added: 1.0.0
description:
  - Checks every monitored master, and prints a table with its health and the replica that a switchover would promote.
    It changes nothing. For the table alone, run the playbook C(redis_ha.sentinel.status).
  - It runs the same checks as M(redis_ha.sentinel.health_check) before a switchover, and needs the same permissions. It
    leaves out C(persistence) and C(sentinel_placement), because those warn about things that you may have chosen
    deliberately.
  - It also warns, as C(refused_clients), of writes that a replica is refusing now. If a replica has refused any write
    since its start, that takes up to 1.5 s longer.
  - The servers are queried only once, so a run just after a failover may report a problem that clears up by itself.
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.connection
  - redis_ha.sentinel.connection.action_group
  - redis_ha.sentinel.brief
  - redis_ha.sentinel.attributes
  - redis_ha.sentinel.attributes.idempotent
  - redis_ha.sentinel.attributes.no_async
options:
  master_name:
    description:
      - Name of the master in Sentinel. If omitted or empty, every master that the named Sentinels monitor is shown.
    type: str
  min_sentinels:
    description:
      - Number of Sentinels that must respond, from 1 to 1000. Defaults to all known Sentinels.
    type: int
  max_lag_bytes:
    description:
      - Maximum replication lag in bytes. At least 0.
    type: int
    default: 10485760
  fail_on:
    description:
      - Fail if RV(status) is this or worse, with the error V(not_well) and the full result. V(warning) includes
        V(critical).
      - A warning from the check C(announced_name), C(module_arguments) or C(refused_clients) is reported, but does not
        fail the task.
      - The task always fails if no Sentinel can be queried, or none knows O(master_name).
    type: str
    choices: [never, critical, warning]
    default: never
  _health:
    description:
      - Internal to the role rolling, and may change in any release. The C(master_names), C(phase) and C(patience_s) of
        health checks to return instead of the status.
    type: dict
seealso:
  - module: redis_ha.sentinel.health_check
  - module: redis_ha.sentinel.topology_info
"""

EXAMPLES = r"""
- name: Fail if a check of any master is critical
  redis_ha.sentinel.status_info:
    sentinels: ["192.0.2.11:26379"]
    fail_on: critical
  delegate_to: localhost
"""

RETURN = r"""
status:
  description: The worst status of all masters, V(ok), V(warning) or V(critical). It is V(critical), too, if the
    Sentinels monitor no master.
  returned: if the masters could be checked
  type: str
  sample: ok
masters:
  description:
    - Maps each master's name to its status. The keys below are within each entry, as in C(masters.mymaster.status).
  returned: if the masters could be checked
  type: dict
  contains:
    status:
      description: The worst status of its checks.
      type: str
    state:
      description: The state of the deployment, as in RV(redis_ha.sentinel.health_check#module:state).
      type: dict
    master:
      description: The address that all Sentinels report. Null if they disagree.
      type: str
    replicas:
      description: How many replicas are known, including those that are down.
      type: int
    replicas_in_sync:
      description: How many of them follow the master directly, have their link up, and are at most O(max_lag_bytes)
        behind the master.
      type: int
    largest_lag_bytes:
      description: The largest lag of the replicas whose offsets can be compared with the master's. Null if there is
        none.
      type: int
    sentinels:
      description: How many Sentinels are known.
      type: int
    sentinels_agreeing:
      description: How many Sentinels agree on the master. If they disagree, the size of the largest group.
      type: int
    would_promote:
      description:
        - The replica that a switchover without a target would promote. Null if the switchover would be refused, or if
          an earlier one has to be finished first.
      type: str
    cordoned:
      description: The nodes that M(redis_ha.sentinel.cordon) has cordoned, each as C(host:port). The master may be
        among them.
      type: list
      elements: str
    findings:
      description: The checks that are not ok, the worst first, each as in
        RV(redis_ha.sentinel.health_check#module:checks).
      type: list
      elements: dict
    details:
      description: Details of the master in O(master_name), or of the five least healthy masters that have a problem.
        Null for the others.
      type: dict
      contains:
        topology:
          description: What M(redis_ha.sentinel.topology_info) returns for one master.
          type: dict
        checks:
          description: All checks.
          type: list
          elements: dict
        plan:
          description: The plan of a switchover, as in RV(redis_ha.sentinel.failover#module:plan). Null if it would be
            refused.
          type: dict
        refusal:
          description: Why a switchover would be refused, and what to do about it.
          type: str
        refusal_cause:
          description: Why a switchover would be refused, without the remedy.
          type: str
          version_added: 1.3.0
        candidates:
          description: For each replica, its C(address), whether it is C(eligible), and the C(objections) to promoting
            it.
          type: list
          elements: dict
          version_added: 1.3.0
  sample:
    mymaster:
      status: ok
      master: 192.0.2.21:6379
      replicas: 2
      replicas_in_sync: 2
      largest_lag_bytes: 0
      sentinels: 3
      sentinels_agreeing: 3
      would_promote: 192.0.2.22:6379
      cordoned: []
      findings: []
      details: null
error:
  description: Error code, from docs/reference/errors.md.
  returned: when the task fails
  type: str
  sample: not_well
phase:
  description: What failed, V(options) or V(check).
  returned: if the masters could not be checked
  type: str
  sample: check
remedy:
  description: How to fix the error.
  returned: when the task fails
  type: str
  sample: Start it, or open the network to it.
remedy_commands:
  description: The commands in RV(remedy), ready to paste. Other remedies in the result have this key, too.
  returned: when the remedy has commands
  type: list
  elements: str
  sample: ["ansible localhost -m redis_ha.sentinel.recover -a 'sentinels=192.0.2.11:26379 master_name=mymaster'"]
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._ansible.answers import OF_STATUS
from ..module_utils._ansible.argspec import HEALTH, TOPOLOGY
from ..module_utils._ansible.module import run_module
from ..module_utils._checks.context import Thresholds
from ..module_utils._client.pool import ConnectionPool
from ..module_utils._input.lists import trimmed
from ..module_utils._status.main import check_many, examine_all, examine_one
from ..module_utils._status.rows import FAILS, status_result

OPTIONS = {
    **TOPOLOGY,
    **{name: HEALTH[name] for name in ("min_sentinels", "max_lag_bytes")},
    "fail_on": {"type": "str", "choices": list(FAILS), "default": "never"},
    "_health": {"type": "dict"},
}


def status(module: AnsibleModule, pool: ConnectionPool) -> dict[str, Any]:
    """Run the health checks for ``master_name``, or for all masters if it is empty, and return one row for each."""
    params = module.params
    name = trimmed(params["master_name"])
    thresholds = Thresholds(min_sentinels=params["min_sentinels"], max_lag_bytes=params["max_lag_bytes"])
    if params["_health"]:
        return {"changed": False, "health": check_many(pool, thresholds, **params["_health"])}
    examined = {name: examine_one(pool, name, thresholds)} if name else examine_all(pool, thresholds)
    return status_result(examined, bool(name), params["fail_on"])


def main() -> None:
    """Entry point."""
    run_module(OPTIONS, status, answer=OF_STATUS)


if __name__ == "__main__":
    main()
