#!/usr/bin/python
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Ansible module: attach a running server to a master, or remove a replica from it."""

from __future__ import annotations

DOCUMENTATION = r"""
module: replica
short_description: Attach a server to the current master, or remove a replica
version_added: 1.0.0
description:
  - With O(state=present), makes a running server a replica of the current master, and saves its role. The module waits
    until the replica is in sync and every Sentinel lists it. Until then, the replica is last in line for promotion.
  - Refuses a server that cannot log in to the master, runs an incompatible version, or lacks a database that the master
    uses. Without O(accept_loss), also refuses one that holds data, has replicas, or belongs to another deployment.
  - With O(state=absent), detaches a replica, makes the Sentinels forget it, and disconnects its clients. The node keeps
    its data and rejects writes. To achieve that, the module sets its priority to 0 and makes it a replica of itself
    (with TLS, of port 1 on its own host).
  - Refuses to remove the master, or to leave too few replicas.
  - Does not start or stop servers.
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.connection
  - redis_ha.sentinel.connection.action_group
  - redis_ha.sentinel.brief
  - redis_ha.sentinel.membership
  - redis_ha.sentinel.attributes
  - redis_ha.sentinel.attributes.idempotent
  - redis_ha.sentinel.attributes.no_async
options:
  address:
    description:
      - The server, as C(host:port).
      - With O(state=absent), a host without a port selects all its replicas. Dead Sentinels on that host are then
        forgotten too.
    type: str
    required: true
  master_name:
    description:
      - Name of the master in Sentinel. Required with O(state=present). With O(state=absent), defaults to all masters.
    type: str
  state:
    description:
      - Whether the server should be a replica of the master. V(present) changes nothing on the master itself.
      - A replica that was removed keeps priority 0 when it is attached again. A warning gives the command that makes it
        promotable.
    type: str
    choices: [present, absent]
    default: present
  accept_loss:
    description:
      - Attach the server even if it holds data, has replicas, or belongs to another deployment. Its data is deleted.
      - Also attach a server that lacks a module whose commands the master has run.
    type: bool
    default: false
  min_replicas:
    description:
      - Minimum number of promotable, in-sync replicas that must remain after a removal. At least 0.
      - The master's C(min-replicas-to-write) always applies as well.
    type: int
    default: 1
  max_lag_bytes:
    description:
      - Maximum replication lag in bytes at which the new replica counts as in sync. At least 0.
    type: int
    default: 10485760
  rewrite_config:
    description:
      - Save the node's role and priority with C(CONFIG REWRITE). Set to V(false) if its configuration file is read-only
        or managed elsewhere.
      - If the file cannot be written, the task fails before any change. Check mode writes nothing, so it cannot detect
        this.
    type: bool
    default: true
  timeout:
    description:
      - Timeout for the whole task in seconds. From 5 to 86400.
    type: float
    default: 3600.0
  stall_timeout:
    description:
      - Fail if the synchronization makes no progress for this many seconds. From 1 to 86400.
    type: float
    default: 300.0
seealso:
  - module: redis_ha.sentinel.forget
  - module: redis_ha.sentinel.cordon
"""

EXAMPLES = r"""
- name: Attach a new server
  redis_ha.sentinel.replica:
    sentinels: ["192.0.2.11:26379"]
    master_name: mymaster
    address: 192.0.2.24:6379
  delegate_to: localhost

- name: Remove every replica on a host
  redis_ha.sentinel.replica:
    sentinels: ["192.0.2.11:26379"]
    address: 192.0.2.21
    state: absent
  delegate_to: localhost
"""

RETURN = r"""
forgotten:
  description: Entries that were removed from the Sentinels, or would be in check mode. Empty on failure.
  returned: always
  type: list
  elements: dict
  contains:
    master_name:
      description: Name of the master under which the entry was listed.
      type: str
    kind:
      description: V(replica) or V(sentinel).
      type: str
    address:
      description: C(host:port), as Sentinel listed it.
      type: str
  sample: [{master_name: mymaster, kind: replica, address: "192.0.2.21:6379"}]
notes:
  description: Notes and warnings that do not fail the task.
  returned: always
  type: list
  elements: str
  sample: []
progress:
  description: Progress messages shown during the run.
  returned: always
  type: list
  elements: str
  sample: []
error:
  description: Error code, from docs/reference/errors.md. Null on success.
  returned: always
  type: str
  sample: server_in_use
remedy:
  description: How to fix the error. Null on success.
  returned: always
  type: str
  sample: Stop it first.
remedy_commands:
  description: The commands in RV(remedy), ready to paste. Other remedies in the result have this key, too.
  returned: when the remedy has commands
  type: list
  elements: str
  sample: ["ansible localhost -m redis_ha.sentinel.recover -a 'sentinels=192.0.2.11:26379 master_name=mymaster'"]
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._ansible.argspec import REPLICA
from ..module_utils._ansible.module import run_module
from ..module_utils._ansible.read_options import invalid, master_name, read
from ..module_utils._client.job import nothing_changed
from ..module_utils._client.pool import ConnectionPool
from ..module_utils._input import addresses
from ..module_utils._membership.attach import AttachRequest, attach
from ..module_utils._membership.detach import detach
from ..module_utils._membership.module import run_job, selection_of


def run(module: AnsibleModule, pool: ConnectionPool) -> dict[str, Any]:
    """Attach the server at ``address`` to the master as a replica, or remove it if ``state`` is ``absent``."""
    params = module.params
    entry = read("address", addresses.one, params["address"])
    if entry is None:
        raise invalid("address is empty: name the server as host:port")
    if params["state"] == "absent":
        name = "" if params["master_name"] is None else master_name(params)
        selection = selection_of(pool, (entry,))
        return run_job(module, pool, lambda job: detach(job, name, selection, params["min_replicas"]))
    request = AttachRequest(
        master_name(params),
        read("address", addresses.servers, params["address"])[0],
        params["accept_loss"],
        params["max_lag_bytes"],
        params["stall_timeout"],
    )
    return run_job(module, pool, lambda job: attach(job, request))


def main() -> None:
    """Entry point."""
    run_module(REPLICA, run, nothing_changed())


if __name__ == "__main__":
    main()
