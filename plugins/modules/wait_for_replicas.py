#!/usr/bin/python
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Ansible module: poll once how far the replicas are. Its action plugin repeats that, and shows the progress."""

from __future__ import annotations

DOCUMENTATION = r"""
module: wait_for_replicas
short_description: Wait until every replica follows the master, and show the progress
version_added: 1.0.0
description:
  - Waits until the Sentinels agree on one master, no failover is in progress, and every replica follows that master
    with its link up and little lag.
  - Shows each replica's state while it waits. The progress of a full resync is shown in bytes, and in percent if the
    server knows the total.
  - Waits up to O(timeout), and fails earlier if there is no progress for O(stall_timeout).
  - Changes nothing on any server.
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.connection
  - redis_ha.sentinel.connection.action_group
  - redis_ha.sentinel.brief
  - redis_ha.sentinel.attributes
  - redis_ha.sentinel.attributes.no_async
  - redis_ha.sentinel.master_name
  - redis_ha.sentinel.waiting
options:
  excused:
    description:
      - Replicas to report but not wait for, each as C(host:port), for example one that was already down.
      - A former master that is still stuck in a script is never waited for.
    type: list
    elements: str
    default: []
seealso:
  - module: redis_ha.sentinel.failover
  - module: redis_ha.sentinel.health_check
  - module: redis_ha.sentinel.replication_marker
"""

EXAMPLES = r"""
- name: Wait until every replica follows, two hours at most
  redis_ha.sentinel.wait_for_replicas:
    sentinels: ["192.0.2.11:26379"]
    master_name: mymaster
    timeout: 7200
  delegate_to: localhost
"""

RETURN = r"""
settled:
  description: Whether all conditions are met.
  returned: always
  type: bool
  sample: true
master:
  description: The master that all Sentinels report. Null if they do not agree.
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
replicas:
  description: The state of each replica.
  returned: when the deployment could be asked
  type: list
  elements: dict
  contains:
    host:
      description: Host, as Sentinel shows it.
      type: str
    port:
      description: Port.
      type: int
    state:
      description:
        - V(in_sync), V(catching_up), V(waiting_for_snapshot) (the master saves its data for it), V(full_sync),
          V(loading), V(connecting), V(link_down), V(held), V(follows_another), V(is_master) or V(unreachable).
        - V(held) means that M(redis_ha.sentinel.recover) has stopped the node from replicating, to protect its data.
          The module does not wait for a node that was set aside in this way.
      type: str
    detail:
      description: The state in human-readable form.
      type: str
    in_sync:
      description: Whether it follows the master with its link up and little lag.
      type: bool
    received_bytes:
      description: How much of a full resync has arrived, or has been loaded. Null where the server does not report it.
      type: int
    total_bytes:
      description: Total size in bytes. Null if the server does not know it.
      type: int
    percent:
      description: RV(replicas[].received_bytes) in percent of RV(replicas[].total_bytes). Null if the total is not
        known.
      type: float
    lag_bytes:
      description: How far it is behind the master. Null while its link is down.
      type: int
    excused:
      description: Whether the module skipped waiting for this replica.
      type: bool
    remedy:
      description: What to do if the state persists. Null if it is in sync.
      type: str
  sample: []
sentinels:
  description: The state that each Sentinel reports.
  returned: when the deployment could be asked
  type: list
  elements: dict
  contains:
    host:
      description: Host.
      type: str
    port:
      description: Port.
      type: int
    state:
      description: V(agreed), V(names_another), V(failover_in_progress) or V(unreachable).
      type: str
    detail:
      description: The state in human-readable form.
      type: str
    remedy:
      description: What to do if the state persists. Null if it agrees.
      type: str
  sample: []
unsettled:
  description: The conditions that are not met yet, in the format of the checks of M(redis_ha.sentinel.health_check).
  returned: when the deployment could be asked
  type: list
  elements: dict
  contains:
    name:
      description: V(replica_in_sync), V(sentinel_agrees) or V(master_settled).
      type: str
    status:
      description: Always V(critical).
      type: str
    detail:
      description: What is missing, and where.
      type: str
    remedy:
      description: What to do if the state persists.
      type: str
  sample: []
mark:
  description: A string that changes whenever there is progress.
  returned: when the deployment could be asked
  type: str
  sample: 192.0.2.22:6379|192.0.2.21:6379 in_sync
waited_ms:
  description: Milliseconds from the first poll to the last.
  returned: when the deployment could be asked
  type: float
  sample: 2104.2
progress:
  description: The lines that were shown.
  returned: when the deployment could be asked
  type: list
  elements: str
  sample: []
error:
  description:
    - V(replicas_stalled) if there was no progress for O(stall_timeout), V(replicas_timeout) if O(timeout) expired, or
      another code from docs/reference/errors.md. Null on success.
  returned: always
  type: str
  sample: replicas_stalled
remedy:
  description: How to fix the error. Null on success.
  returned: always
  type: str
  sample: Start it, or fix the network to it; it then follows by itself.
remedy_commands:
  description: The commands in RV(remedy), ready to paste. Other remedies in the result have this key, too.
  returned: when the remedy has commands
  type: list
  elements: str
  sample: ["ansible localhost -m redis_ha.sentinel.recover -a 'sentinels=192.0.2.11:26379 master_name=mymaster'"]
"""

from dataclasses import replace
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._ansible.answers import OF_REPLICAS
from ..module_utils._ansible.argspec import WAIT
from ..module_utils._ansible.module import run_module
from ..module_utils._ansible.read_options import addresses, master_name
from ..module_utils._client.logins import with_login_errors
from ..module_utils._client.pool import ConnectionPool
from ..module_utils._client.snapshots import take_snapshot
from ..module_utils._wait.replicas import replication_progress, unknown_master_result


def poll(module: AnsibleModule, pool: ConnectionPool) -> dict[str, Any]:
    """Check once whether the replicas have caught up. The action plugin repeats the module until they have."""
    excused = addresses("excused", module.params["excused"])
    snapshot = take_snapshot(pool, master_name(module.params), also=excused)
    progress = replication_progress(snapshot, module.params["max_lag_bytes"], excused)
    progress = replace(progress, attempts=with_login_errors(pool, progress.master, progress.attempts))
    result = {"changed": False, **progress.as_result(), "waited_ms": 0.0, "progress": [], "error": None, "remedy": None}
    return result if snapshot.monitoring_sentinels else {**result, **unknown_master_result(result)}


def main() -> None:
    """Entry point."""
    run_module(WAIT, poll, {"settled": False}, answer=OF_REPLICAS)


if __name__ == "__main__":
    main()
