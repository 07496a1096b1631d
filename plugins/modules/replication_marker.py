#!/usr/bin/python
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Ansible module: write a key on the master and see it arrive on every replica."""

from __future__ import annotations

DOCUMENTATION = r"""
module: replication_marker
short_description: Verify replication by writing a key on the master and reading it on every replica
version_added: 1.0.0
description:
  - Writes one short-lived key on the master that the Sentinels report, and polls every replica until the key arrives.
  - This shows that the master accepts writes and that they reach every replica.
  - The key name is unique to the run. The key expires, so no permission to delete it is needed.
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.connection
  - redis_ha.sentinel.connection.action_group
  - redis_ha.sentinel.brief
  - redis_ha.sentinel.attributes
  - redis_ha.sentinel.attributes.idempotent
  - redis_ha.sentinel.master_name
attributes:
  idempotent:
    support: none
    details:
      - Every run writes a new key.
options:
  key_prefix:
    description:
      - Prefix of the key name. Choose one that the user's ACL rules allow, and that your applications do not use.
    type: str
    default: "redis_ha.sentinel:marker:"
  ttl:
    description:
      - Time to live of the key in seconds. From 1 to 3600, and longer than O(timeout).
    type: int
    default: 60
  excused:
    description:
      - Replicas to skip, each as C(host:port).
    type: list
    elements: str
    default: []
  timeout:
    description:
      - Time in seconds to wait for the key on all replicas. From 5 to 86400.
    type: float
    default: 10.0
seealso:
  - module: redis_ha.sentinel.wait_for_replicas
notes:
  - The user needs the permission for C(SET) on the master and C(GET) on the replicas, for keys that begin with
    O(key_prefix), in database 0.
"""

EXAMPLES = r"""
- name: Prove that writes reach every replica
  redis_ha.sentinel.replication_marker:
    sentinels: ["192.0.2.11:26379"]
    master_name: mymaster
  delegate_to: localhost
"""

RETURN = r"""
arrived:
  description: Whether the key has arrived on every replica that was asked.
  returned: always
  type: bool
  sample: true
key:
  description: The key. Null if none was written.
  returned: always
  type: str
  sample: redis_ha.sentinel:marker:5f1c0b9e7a3d4c62
master:
  description: The master. Null if it could not be determined.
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
replicas:
  description: What each replica answered.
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
    arrived:
      description: Whether the key is there.
      type: bool
    after_ms:
      description: Milliseconds from the master's reply until the key was seen on the replica. Null if it was not.
      type: float
    detail:
      description: Human-readable result, or the error.
      type: str
  sample: []
error:
  description: Error code, V(marker_not_written), V(marker_not_arrived) or another from docs/reference/errors.md. Null
    on success.
  returned: always
  type: str
  sample: marker_not_arrived
remedy:
  description: How to fix the error. Null on success.
  returned: always
  type: str
  sample: Look at the link of this replica.
remedy_commands:
  description: The commands in RV(remedy), ready to paste. Other remedies in the result have this key, too.
  returned: when the remedy has commands
  type: list
  elements: str
  sample: ["ansible localhost -m redis_ha.sentinel.recover -a 'sentinels=192.0.2.11:26379 master_name=mymaster'"]
"""

import secrets
import time
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._ansible.answers import OF_MARKER
from ..module_utils._ansible.argspec import MARKER
from ..module_utils._ansible.module import run_module
from ..module_utils._ansible.read_options import addresses, invalid, master_name
from ..module_utils._client.clock import Clock
from ..module_utils._client.polling import polling_loop
from ..module_utils._client.pool import ConnectionPool
from ..module_utils._client.snapshots import take_snapshot
from ..module_utils._model.address import Address
from ..module_utils._model.errors import LinkError, ServerError

POLL_S = 0.01

NOTHING: dict[str, Any] = {"arrived": False, "key": None, "master": None, "replicas": []}


def mark(module: AnsibleModule, pool: ConnectionPool) -> dict[str, Any]:
    """Write a random, expiring key on the master, and wait until the key reaches every replica.

    The replicas listed in the option ``excused`` are not waited for.
    """
    params = module.params
    if params["ttl"] <= params["timeout"]:
        raise invalid(f"ttl={params['ttl']} must be longer than timeout={params['timeout']:g}")
    excused = addresses("excused", params["excused"])
    snapshot = take_snapshot(pool, master_name(params), also=excused)
    master = snapshot.master_address
    if master is None:
        failure = "; ".join(
            f"Sentinel {view.address}: {view.error or 'reports ' + str(view.current or 'no such master')}"
            for view in snapshot.sentinels
        )
        text = f"The master could not be determined: {failure}"
        return {**NOTHING, **_failed("marker_not_written", text, "Check with topology_info.")}
    pardoned = {snapshot.identity(address) for address in excused}
    replicas = [
        node.address
        for node in snapshot.nodes
        if not snapshot.same(node.address, master) and snapshot.identity(node.address) not in pardoned
    ]
    found: dict[str, Any] = {**NOTHING, "master": master.as_result()}
    if module.check_mode:
        return {**found, "changed": True, "error": None, "remedy": None}
    token = secrets.token_hex(8)
    key = params["key_prefix"] + token
    try:
        pool.node(master).execute_once("SET", key, token, "EX", params["ttl"], "NX")
    except ServerError as error:
        sent = isinstance(error, LinkError) and error.sent
        remedy = (
            "The master did not confirm the write: check that it runs, is reachable, and accepts the login."
            if isinstance(error, LinkError)
            else "The master refuses the write: check its error, and the permissions of the collection's user."
        )
        return {**found, "changed": sent, **_failed("marker_not_written", str(error), remedy)}
    rows = _arrivals(pool, replicas, key, token, params["timeout"])
    result = {**found, "changed": True, "key": key, "replicas": rows, "error": None, "remedy": None}
    missing = [f"{row['host']}:{row['port']} ({row['detail']})" for row in rows if not row["arrived"]]
    if missing:
        text = f"The key {key} was not seen within {params['timeout']:g} s on {', '.join(missing)}"
        remedies = dict.fromkeys(
            "Give the collection's user +get on this key (docs/reference/permissions.md)."
            if "NOPERM" in replica
            else "Check the links of these replicas with wait_for_replicas."
            for replica in missing
        )
        return {**result, **_failed("marker_not_arrived", text, " ".join(remedies))}
    return {**result, "arrived": True}


def _failed(error: str, message: str, remedy: str) -> dict[str, Any]:
    return {"failed": True, "msg": f"{message.rstrip('.')}. {remedy}", "error": error, "remedy": remedy}


def _arrivals(
    pool: ConnectionPool, replicas: list[Address], key: str, token: str, timeout_s: float
) -> list[dict[str, Any]]:
    began_s = time.monotonic()
    rows: dict[Address, dict[str, Any]] = {}
    waiting = list(replicas)
    for _waited_s in polling_loop(Clock(), POLL_S, deadline_s=began_s + timeout_s):
        for address, answer in pool.gather(waiting, lambda address: pool.node(address).query("GET", key)).items():
            after_ms = round(1000 * (time.monotonic() - began_s), 1)
            arrived = answer == token
            missing = str(answer) if isinstance(answer, ServerError) else "not there yet"
            detail = f"arrived within {after_ms:g} ms" if arrived else missing
            row = {"arrived": arrived, "after_ms": after_ms if arrived else None, "detail": detail}
            rows[address] = {**address.as_result(), **row}
        waiting = [address for address in waiting if not rows[address]["arrived"]]
        if not waiting:
            break
    return [rows[address] for address in replicas]


def main() -> None:
    """Entry point."""
    run_module(MARKER, mark, NOTHING, answer=OF_MARKER)


if __name__ == "__main__":
    main()
