#!/usr/bin/python
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Ansible module: keep the nodes on some hosts from being promoted."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cordon
short_description: Keep the Redis or Valkey nodes on some hosts from being promoted
version_added: 1.0.0
description:
  - A I(cordon) marks the nodes on a host so that no master moves there, for example while its disk is failing.
  - M(redis_ha.sentinel.failover) and M(redis_ha.sentinel.drain) do not promote a cordoned replica, even if it is the
    target or the master is dead. Sentinel promotes one only if no other replica is left.
  - A cordon does not move a master that is already on the host. Use M(redis_ha.sentinel.drain) for that.
  - A cordon adds 2000000000 to C(replica-priority), and O(state=absent) subtracts it again. A priority of 0 stays 0.
  - The module returns when every reachable Sentinel has read the new priorities. Sentinel reads them every ten seconds.
  - A node that is down, or whose master is being moved, does not stop the others. The task then fails; run it again to
    change the remaining nodes.
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.connection
  - redis_ha.sentinel.connection.action_group
  - redis_ha.sentinel.brief
  - redis_ha.sentinel.attributes
  - redis_ha.sentinel.attributes.idempotent
attributes:
  diff_mode:
    support: full
options:
  hosts:
    description:
      - The hosts, by name or IP address. Nodes that are added to them later are not cordoned.
      - You can pass all addresses of a host, such as C(ansible_all_ipv4_addresses). The task fails if none of them has
        a server.
    type: list
    elements: str
    required: true
  state:
    description:
      - V(present) cordons the nodes. V(absent) restores their priorities.
    type: str
    choices: [present, absent]
    default: present
  master_name:
    description:
      - Change only the nodes of this master. Defaults to all masters.
    type: str
  rewrite_config:
    description:
      - Save the priorities with C(CONFIG REWRITE), so that they survive a restart. A node that needs no change keeps
        its file as it is.
      - Without it, a node notes in C(cluster-migration-barrier), which has no effect under Sentinel, that a later run
        has a priority to save.
      - Set to V(false) if the configuration files are managed elsewhere. RV(notes) reports priorities that were not
        saved.
    type: bool
    default: true
  timeout:
    description:
      - Time in seconds to wait for the Sentinels to read the new priorities. From 5 to 86400.
    type: float
    default: 60.0
notes:
  - On the nodes of these hosts the user needs C(CONFIG GET), C(CONFIG SET) and C(CONFIG REWRITE). On their masters it
    needs C(CLIENT SETNAME), C(CLIENT ID) and C(CLIENT LIST), for the lock. The module checks these permissions before
    any change.
seealso:
  - module: redis_ha.sentinel.drain
  - module: redis_ha.sentinel.status_info
"""

EXAMPLES = r"""
- name: Keep masters away from a host with a failing disk
  redis_ha.sentinel.cordon:
    sentinels: ["192.0.2.11:26379"]
    hosts: [192.0.2.21]
  delegate_to: localhost
  run_once: true

- name: Move the current masters off that host
  redis_ha.sentinel.drain:
    sentinels: ["192.0.2.11:26379"]
    hosts: [192.0.2.21]
  delegate_to: localhost
  run_once: true

- name: Lift the cordon
  redis_ha.sentinel.cordon:
    sentinels: ["192.0.2.11:26379"]
    hosts: [192.0.2.21]
    state: absent
  delegate_to: localhost
  run_once: true
"""

RETURN = r"""
nodes:
  description: The nodes on these hosts after the run. In check mode, their planned state.
  returned: always
  type: list
  elements: dict
  contains:
    address:
      description: The node, as C(host:port).
      type: str
    master_name:
      description: Name of its master.
      type: str
    cordoned:
      description: Whether it is cordoned. Null if unknown.
      type: bool
    priority:
      description: Its C(replica-priority) without the cordon. Null if unknown.
      type: int
    changed:
      description: Whether the task changed it, or may have.
      type: bool
    problem:
      description: Why the node is not in the requested state. Null if it is.
      type: str
  sample:
    - {address: '192.0.2.21:6379', master_name: mymaster, cordoned: true, priority: 100, changed: true, problem: null}
unknown_hosts:
  description: Entries of O(hosts) on which no server was found.
  returned: always
  type: list
  elements: str
  sample: []
notes:
  description: Notes that do not fail the task, for example that a node could not save its priority, or that a master
    has only cordoned replicas.
  returned: always
  type: list
  elements: str
  sample: []
error:
  description: Error code, from docs/reference/errors.md. V(cordon_incomplete) if some nodes could not be changed. Null
    on success.
  returned: always
  type: str
  sample: cordon_incomplete
phase:
  description: The phase that failed, V(options) or V(check).
  returned: when the task fails before anything was changed
  type: str
  sample: check
remedy:
  description: How to fix the error. Null on success.
  returned: always
  type: str
  sample: Fix the error of each node, and run again.
remedy_commands:
  description: The commands in RV(remedy), ready to paste. Other remedies in the result have this key, too.
  returned: when the remedy has commands
  type: list
  elements: str
  sample: ["ansible localhost -m redis_ha.sentinel.recover -a 'sentinels=192.0.2.11:26379 master_name=mymaster'"]
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._ansible.argspec import CORDON
from ..module_utils._ansible.module import run_module
from ..module_utils._ansible.read_options import invalid, master_name, read
from ..module_utils._client.clock import Clock
from ..module_utils._client.pool import ConnectionPool
from ..module_utils._cordon.main import cordon
from ..module_utils._cordon.plan import CordonRequest
from ..module_utils._cordon.result import nothing_cordoned
from ..module_utils._input.addresses import hosts as read_hosts


def set_state(module: AnsibleModule, pool: ConnectionPool) -> dict[str, Any]:
    """Exclude the nodes on ``hosts`` from promotion (cordon them), or undo that if ``state`` is ``absent``."""
    params = module.params
    hosts = read("hosts", read_hosts, params["hosts"])
    if not hosts:
        raise invalid("hosts is empty: name the hosts of the nodes")
    request = CordonRequest(
        hosts=hosts,
        cordoned=params["state"] == "present",
        # A blank name often comes from a variable that is not set, and must not stand for every master.
        master_name="" if params["master_name"] is None else master_name(params),
        rewrite_config=params["rewrite_config"],
        timeout_s=params["timeout"],
    )
    return cordon(pool, request, Clock(), module.check_mode)


def main() -> None:
    """Entry point."""
    run_module(CORDON, set_state, nothing_cordoned())


if __name__ == "__main__":
    main()
