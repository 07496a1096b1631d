#!/usr/bin/python
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Ansible module: let the Sentinels forget replicas and Sentinels that are gone."""

from __future__ import annotations

DOCUMENTATION = r"""
module: forget
short_description: Remove stale replicas and Sentinels from the Sentinels' lists
version_added: 1.0.0
description:
  - Sentinel never forgets a server by itself, so use this module after you shut one down for good. It sends C(SENTINEL
    RESET) to one Sentinel at a time, and waits until that Sentinel has rediscovered the running servers.
  - Always removes the stale address of a server that is listed twice, and the old run id of a Sentinel that restarted
    with a new one. Without O(servers) and O(dead_for), it removes nothing else.
  - Refuses to run while a master is down or being moved, if a selected server is still in use, if another server is
    down and would be forgotten too, or if fewer Sentinels than the quorum would remain.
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
  master_name:
    description:
      - Name of the master in Sentinel. Defaults to all masters.
    type: str
  servers:
    description:
      - Replicas and Sentinels to forget, each as C(host:port). A host without a port selects all its servers.
    type: list
    elements: str
  dead_for:
    description:
      - Also forget every replica and Sentinel that has been unreachable for at least this many seconds. At least 1.
      - Sentinel restarts this count after a failover or its own restart. A warning names the servers that are down for
        a shorter time.
    type: float
  timeout:
    description:
      - Timeout for the whole task in seconds. Each Sentinel takes one C(INFO) period (10 seconds), regardless of the
        number of masters. From 5 to 86400.
    type: float
    default: 300.0
seealso:
  - module: redis_ha.sentinel.replica
"""

EXAMPLES = r"""
- name: Forget every server of a host that is gone
  redis_ha.sentinel.forget:
    sentinels: ["192.0.2.11:26379"]
    servers: [192.0.2.23]
  delegate_to: localhost

- name: Forget servers that have been down for a day
  redis_ha.sentinel.forget:
    sentinels: ["192.0.2.11:26379"]
    master_name: mymaster
    dead_for: 86400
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

from ..module_utils._ansible.argspec import FORGET
from ..module_utils._ansible.module import run_module
from ..module_utils._ansible.read_options import invalid, master_name, read
from ..module_utils._client.job import nothing_changed
from ..module_utils._client.pool import ConnectionPool
from ..module_utils._input.addresses import servers_or_hosts
from ..module_utils._membership.forget import forget
from ..module_utils._membership.module import run_job, selection_of


def run(module: AnsibleModule, pool: ConnectionPool) -> dict[str, Any]:
    """Make the Sentinels forget the dead replicas and Sentinels selected by ``servers`` or ``dead_for``."""
    params = module.params
    name = "" if params["master_name"] is None else master_name(params)
    entries = read("servers", servers_or_hosts, params["servers"] or [])
    if params["servers"] is not None and not entries and params["dead_for"] is None:
        raise invalid("servers is empty: name the servers that are gone, or leave the option out")
    selection = selection_of(pool, entries, params["dead_for"])
    return run_job(module, pool, lambda job: forget(job, name, selection))


def main() -> None:
    """Entry point."""
    run_module(FORGET, run, nothing_changed())


if __name__ == "__main__":
    main()
