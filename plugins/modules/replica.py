#!/usr/bin/python
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Ansible module: attach a running server to a master, or remove a replica from it."""

from __future__ import annotations

DOCUMENTATION = r"""
module: replica
short_description: Attach a server to the current master, or remove a replica
version_added: 0.1.0
description:
  - With O(state=present), makes a running server follow the current master, saves its role, shows the progress of the copy, and waits until
    it is in sync and every Sentinel lists it. Until then Sentinel ranks it behind all other replicas.
  - It refuses a server that could not log in to the master or read what its version sends. Without O(accept_loss) it also refuses one
    that holds data, has replicas, or belongs to another deployment.
  - With O(state=absent), sets the priority of a replica to 0, lets it follow itself (with TLS, port 1 of its own host), and
    does what M(redis_ha.sentinel.forget) does.
    The node keeps its data and refuses writes; its clients are disconnected. It refuses the master, and a removal that leaves too few replicas.
  - The module starts and stops no server.
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.connection
  - redis_ha.sentinel.connection.action_group
  - redis_ha.sentinel.membership
  - redis_ha.sentinel.attributes
  - redis_ha.sentinel.attributes.idempotent
  - redis_ha.sentinel.attributes.no_async
options:
  address:
    description:
      - The server, as C(host:port).
      - With O(state=absent), a host without a port stands for all its replicas. Sentinels on that host that are dead are then forgotten, too.
    type: str
    required: true
  master_name:
    description:
      - Name of the master, as Sentinel knows it. Required with O(state=present). If left out with O(state=absent), all masters.
    type: str
  state:
    description:
      - Whether the server is to be a replica of the master. If it is the master itself, V(present) changes nothing.
    type: str
    choices: [present, absent]
    default: present
  accept_loss:
    description:
      - Attach the server although it holds data, has replicas, or belongs to another deployment. Its data are deleted.
    type: bool
    default: false
  min_replicas:
    description:
      - How many replicas that can be promoted must stay in sync after a removal. At least 0.
      - The master's C(min-replicas-to-write) must be met in any case.
    type: int
    default: 1
  max_lag_bytes:
    description:
      - How far behind the master the new replica may be and count as in sync, in bytes. At least 0.
    type: int
    default: 10485760
  rewrite_config:
    description:
      - Whether the node saves its role and priority with C(CONFIG REWRITE).
    type: bool
    default: true
  timeout:
    description:
      - How many seconds the run may take. From 5 to 86400.
    type: float
    default: 3600.0
  stall_timeout:
    description:
      - How many seconds to wait while the copy makes no progress. From 1 to 86400.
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
  description: The entries that no Sentinel lists any more. In check mode, those that would be forgotten. Empty after a failure.
  returned: always
  type: list
  elements: dict
  contains:
    master_name:
      description: The master for which it was listed.
      type: str
    kind:
      description: V(replica) or V(sentinel).
      type: str
    address:
      description: C(host:port), as Sentinel listed it.
      type: str
  sample: [{master_name: mymaster, kind: replica, address: "192.0.2.21:6379"}]
notes:
  description: What you should know, although nothing has failed.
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
  sample: server_in_use
remedy:
  description: What to do now. Null on success.
  returned: always
  type: str
  sample: Stop it first.
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._ansible.argspec import REPLICA
from ..module_utils._ansible.module import run_module
from ..module_utils._ansible.read_options import invalid, master_name, read
from ..module_utils._client.pool import ConnectionPool
from ..module_utils._input import addresses
from ..module_utils._membership.attach import AttachRequest, attach
from ..module_utils._membership.detach import detach
from ..module_utils._membership.job import nothing_changed
from ..module_utils._membership.module import run_job, selection_of


def run(module: AnsibleModule, pool: ConnectionPool) -> dict[str, Any]:
    """Read the options, and attach or remove."""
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
