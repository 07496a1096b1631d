#!/usr/bin/python
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Ansible module: find out what the replacement of a host still has to do, and whether it can be done."""

from __future__ import annotations

DOCUMENTATION = r"""
module: replace_host_info
short_description: Plan the replacement of a host
version_added: 1.0.0
description:
  - Lists the nodes and Sentinels that are still on the old host, and the server on the new host that replaces each
    node.
  - Fails if M(redis_ha.sentinel.replica) would refuse a new server, if the Sentinels could not be reset, or if quorum
    and majority could not be reached without the Sentinels of the old host.
  - The role C(replace_host) runs it before its steps. It changes nothing.
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.connection
  - redis_ha.sentinel.connection.action_group
  - redis_ha.sentinel.brief
  - redis_ha.sentinel.attributes
options:
  old_host:
    description:
      - The host to replace. It may be down.
    type: str
    required: true
  new_host:
    description:
      - The host that replaces it. An empty server must run there for each node of the old host.
    type: str
    required: true
  ports:
    description:
      - Maps a master's name to the port of its server on the new host. Defaults to the port of the old node.
    type: dict
    default: {}
  compare:
    description:
      - Also require that each new server replicates its master and could take over from it.
    type: bool
    default: false
  waivers:
    description:
      - Names of checks that may fail when O(compare=true).
      - V(persistence) also allows the replacement of the only node that saves the data.
    type: list
    elements: str
    default: []
  accept_loss:
    description:
      - Accept new servers that hold data, as O(redis_ha.sentinel.replica#module:accept_loss) does.
      - With O(compare), also accept a new replica that lacks data, or would lose some as the master.
    type: bool
    default: false
  rewrite_config:
    description:
      - Require permission to run C(CONFIG REWRITE) on the nodes.
    type: bool
    default: true
  not_after:
    description:
      - Fail if this time has passed and the replacement is not complete. Accepts the same formats as
        O(redis_ha.sentinel.failover#module:not_after).
    type: str
seealso:
  - module: redis_ha.sentinel.replica
  - module: redis_ha.sentinel.forget
"""

EXAMPLES = r"""
- name: Check whether a host can be replaced
  redis_ha.sentinel.replace_host_info:
    sentinels: ["192.0.2.12:26379"]
    old_host: 192.0.2.21
    new_host: 192.0.2.24
  delegate_to: localhost
"""

RETURN = r"""
nodes:
  description: Nodes on the old host that a master or a Sentinel still lists.
  returned: always
  type: list
  elements: dict
  contains:
    master_name:
      description: Name of its master.
      type: str
    old:
      description: The node, as C(host:port).
      type: str
    new:
      description: The server that replaces it.
      type: str
    is_master:
      description: Whether the old node is the master now.
      type: bool
  sample: [{master_name: mymaster, old: "192.0.2.21:6379", new: "192.0.2.24:6379", is_master: true}]
has_master:
  description: Whether the old host still has a master.
  returned: always
  type: bool
  sample: true
unfinished:
  description: Masters whose switchover was interrupted. M(redis_ha.sentinel.drain) completes it.
  returned: always
  type: list
  elements: str
  sample: []
sentinels:
  description: Sentinels on the old host that are running, or that other Sentinels still list.
  returned: always
  type: list
  elements: str
  sample: ["192.0.2.21:26379"]
sentinel_runs:
  description: Whether a Sentinel on the old host still monitors a master.
  returned: always
  type: bool
  sample: true
prefer:
  description: Preferred hosts for the masters. This is the new host, unless it is in RV(avoid).
  returned: always
  type: list
  elements: str
  sample: []
avoid:
  description: Hosts that must not get a master, because a remaining node runs an older version and could not replicate
    it.
  returned: always
  type: list
  elements: str
  sample: [192.0.2.24]
server_versions:
  description: Product and version of the nodes of each master that is on the old host, by address.
  returned: always
  type: dict
  sample: {'192.0.2.21:6379': redis 7.0.15}
  version_added: 1.2.0
notes:
  description: Notes and warnings that do not fail the task.
  returned: always
  type: list
  elements: str
  sample: []
error:
  description: Error code, from docs/reference/errors.md.
  returned: on failure
  type: str
  sample: replica_not_empty
remedy:
  description: How to fix the error.
  returned: on failure
  type: str
  sample: Start an empty server there.
remedy_commands:
  description: The commands in RV(remedy), ready to paste. Other remedies in the result have this key, too.
  returned: when the remedy has commands
  type: list
  elements: str
  sample: ["ansible localhost -m redis_ha.sentinel.recover -a 'sentinels=192.0.2.11:26379 master_name=mymaster'"]
"""

from collections.abc import Mapping
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._ansible.argspec import REPLACE_HOST
from ..module_utils._ansible.module import run_module
from ..module_utils._ansible.read_move import waivers_of
from ..module_utils._ansible.read_options import invalid, read
from ..module_utils._client.clock import Clock
from ..module_utils._client.job import Job
from ..module_utils._client.pool import ConnectionPool
from ..module_utils._input.addresses import hosts
from ..module_utils._input.lists import trimmed
from ..module_utils._input.secrets import shown
from ..module_utils._input.times import deadline_s, in_utc
from ..module_utils._membership.inspect_host import inspect_host, nothing_found
from ..module_utils._membership.replacement import ReplaceRequest
from ..module_utils._model.errors import ServerError, failure
from ..module_utils._model.reply_forms import is_port


def _one_host(params: Mapping[str, Any], option: str) -> str:
    found = read(option, hosts, params[option])
    if len(found) != 1:
        raise invalid(f"{option}={shown(params[option])}: name one host")
    return found[0]


def replace_request(params: Mapping[str, Any]) -> ReplaceRequest:
    """Validate the module's parameters and convert them to a :class:`ReplaceRequest`.

    Raises:
        RefusedError: A value cannot be used.
    """
    ports = {trimmed(name): trimmed(port) for name, port in params["ports"].items()}
    if wrong := [name for name, port in ports.items() if not is_port(port) or not int(port)]:
        raise invalid(f"ports has no valid port for {shown(wrong)}: write a number from 1 to 65535")
    return ReplaceRequest(
        old_host=_one_host(params, "old_host"),
        new_host=_one_host(params, "new_host"),
        ports={name: int(port) for name, port in ports.items()},
        accept_loss=params["accept_loss"],
        waivers=waivers_of(params),
        compare=params["compare"],
    )


def run(module: AnsibleModule, pool: ConnectionPool) -> dict[str, Any]:
    """Query the servers and return the work that remains to replace the old host. Nothing is changed."""
    params, clock = module.params, Clock()
    request = replace_request(params)
    not_after_s = read("not_after", deadline_s, params["not_after"], clock.wall_s())
    try:
        found = inspect_host(Job(pool, clock, True, 0.0, params["rewrite_config"]), request)
    except ServerError as error:
        raise failure("contact_lost", str(error)) from error
    if not_after_s is not None and not_after_s <= clock.wall_s() and (found["nodes"] or found["sentinels"]):
        raise failure("too_late", f"not_after, {in_utc(not_after_s)}, has passed")
    return {"changed": False, **found}


def main() -> None:
    """Entry point."""
    run_module(REPLACE_HOST, run, nothing_found())


if __name__ == "__main__":
    main()
