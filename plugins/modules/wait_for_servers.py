#!/usr/bin/python
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Ansible module: poll once whether all servers are back. Its action plugin repeats that, and shows the progress."""

from __future__ import annotations

DOCUMENTATION = r"""
module: wait_for_servers
short_description: Wait until all nodes and Sentinels are back and in sync after a restart
version_added: 1.0.0
description:
  - Waits until every node is reachable and in sync with its master, and until the Sentinels agree and see all the
    servers.
  - Covers many masters at once, for example after a host with many servers was down.
    M(redis_ha.sentinel.wait_for_replicas) shows more detail for one master.
  - Shows what is still missing while it waits.
  - Changes nothing on any server, except with O(demote).
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.connection
  - redis_ha.sentinel.connection.action_group
  - redis_ha.sentinel.brief
  - redis_ha.sentinel.attributes
  - redis_ha.sentinel.attributes.no_async
  - redis_ha.sentinel.waiting
attributes:
  check_mode:
    details:
      - Waits, and demotes no node.
options:
  expected:
    description:
      - The servers to wait for. Maps each master's name to a dictionary with two lists of C(host:port), C(nodes) and
        C(sentinels). Collect them before you take the hosts down.
      - If empty, every server that the Sentinels currently list, for every master. If none of the given Sentinels
        responds yet, the module waits for one.
    type: dict
    default: {}
  demote:
    description:
      - Whether to immediately demote a node in O(expected) that has started as a second master. This happens if
        configuration files are reset at each start. Sentinel takes 8 seconds or more to do so, and writes to that node
        in the meantime are lost.
      - A node is left alone if it has a replica, was promoted, or has run for longer than the master.
    type: bool
    default: false
  rewrite_config:
    description:
      - Whether a node that O(demote) has made a replica saves that role in its file; see
        O(redis_ha.sentinel.failover#module:rewrite_config).
    type: bool
    default: true
  _watch:
    description:
      - Internal to the role rolling, and may change in any release. The C(nodes) to watch while they restart. With
        C(file), report what their watcher has seen. Without it, start the watcher instead of waiting.
    type: dict
  _holds:
    description:
      - Internal to the role rolling, and may change in any release. Instead of waiting, let the nodes that the watcher
        of C(file) has held save their data. With C(run_ids), end the holds of these nodes.
    type: dict
  _sentinel_set:
    description:
      - Internal to the role rolling, and may change in any release. Instead of waiting, send each of these Sentinels
        C(SENTINEL SET) with each of its lists of arguments.
    type: dict
  _sentinel_save:
    description:
      - Internal to the role rolling, and may change in any release. Instead of waiting, send each of these Sentinels
        C(SENTINEL FLUSHCONFIG).
    type: list
    elements: str
  _config_set:
    description:
      - Internal to the role rolling, and may change in any release. Instead of waiting, send each C(node) in turn
        C(CONFIG SET) with its C(name) and C(value).
    type: list
    elements: dict
seealso:
  - module: redis_ha.sentinel.drain
  - module: redis_ha.sentinel.wait_for_replicas
"""

EXAMPLES = r"""
- name: Continue when everything is back
  redis_ha.sentinel.wait_for_servers:
    sentinels: ["192.0.2.11:26379", "192.0.2.12:26379"]
    expected:
      shop:
        nodes: ["192.0.2.21:6379", "192.0.2.22:6379"]
        sentinels: ["192.0.2.11:26379", "192.0.2.12:26379", "192.0.2.13:26379"]
  delegate_to: localhost
"""

RETURN = r"""
settled:
  description: Whether all conditions are met.
  returned: always
  type: bool
  sample: true
missing:
  description: The conditions that are not met yet.
  returned: always
  type: list
  elements: dict
  contains:
    master_name:
      description: The master concerned. Null until a Sentinel has reported one.
      type: str
    server:
      description: The server concerned, as C(host:port). Null if none.
      type: str
    detail:
      description: What is missing there.
      type: str
    remedy:
      description: What to do if the state persists.
      type: str
    silent:
      description: Whether the server is unreachable.
      type: bool
  sample: []
second_masters:
  description: The nodes in O(expected) that were seen to have started as a second master, as C(host:port). Writes that
    they took are lost with their resync.
  returned: always
  type: list
  elements: str
  sample: []
  version_added: 1.2.0
mark:
  description: A string that changes whenever there is progress.
  returned: always
  type: str
  sample: "shop 192.0.2.22:6379 loading None 2097152"
waited_ms:
  description: Milliseconds from the first poll to the last.
  returned: always
  type: float
  sample: 2104.2
progress:
  description: The lines that were shown.
  returned: always
  type: list
  elements: str
  sample: []
error:
  description:
    - V(servers_stalled) if there was no progress for O(stall_timeout), or three starts of a node did not last.
      V(servers_timeout) if O(timeout) expired, or another code from docs/reference/errors.md. Null on success.
  returned: always
  type: str
  sample: servers_stalled
remedy:
  description: How to fix the error. Null on success.
  returned: always
  type: str
  sample: Start it, or fix the network to it.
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

from ..module_utils._ansible.answers import OF_SERVERS
from ..module_utils._ansible.argspec import SERVERS
from ..module_utils._ansible.module import run_module
from ..module_utils._ansible.read_options import addresses, invalid
from ..module_utils._client.logins import with_login_errors
from ..module_utils._client.pool import ConnectionPool
from ..module_utils._client.second_master import demote
from ..module_utils._client.snapshots import take_snapshots, watched_masters
from ..module_utils._model.address import Address
from ..module_utils._model.errors import LinkError, RefusedError, ServerError
from ..module_utils._model.snapshot import Snapshot
from ..module_utils._restart.holds import end_holds
from ..module_utils._restart.main import begin_watch, end_watch, save_held
from ..module_utils._wait.deadline import ATTEMPTS
from ..module_utils._wait.replicas import attempts
from ..module_utils._wait.second_masters import CHANGES_OF_ROLE, second_masters
from ..module_utils._wait.servers import (
    WAIT_REMEDY,
    Expected,
    Missing,
    everything,
    lasting_disagreement,
    missing,
    no_sentinel,
    progress_token,
    run_ids,
)

PASSING = ("unreachable", "clients")
"""The error codes of Sentinel connections that may clear up without help, unlike a refused login."""

NOTHING: dict[str, Any] = {
    "settled": False,
    "missing": [],
    "second_masters": [],
    "mark": "",
    "waited_ms": 0.0,
    "progress": [],
    "error": None,
    "remedy": None,
}


def expected_servers(masters: Mapping[str, Any]) -> dict[str, Expected]:
    """Parse the option ``expected`` into the nodes and Sentinels to wait for, by master name.

    Raises:
        RefusedError: The option does not have the required form.
    """
    found = {}
    for name, servers in masters.items():
        if not isinstance(servers, Mapping) or set(servers) - {"nodes", "sentinels"}:
            raise invalid(f"expected: {name}: use only the keys nodes and sentinels, each with a list of host:port")
        lists = [addresses(f"expected: {name}", servers.get(part) or ()) for part in ("nodes", "sentinels")]
        found[str(name)] = Expected(*lists)
    return found


def poll(module: AnsibleModule, pool: ConnectionPool) -> dict[str, Any]:
    """Check once which expected servers are not ready yet. The action plugin repeats the module.

    With ``demote``, a node that has come back as a second master is made a replica.
    """
    expected, watch = expected_servers(module.params["expected"]), module.params["_watch"]
    rewrite, timeout_s = module.params["rewrite_config"], module.params["timeout"]
    if watch and "file" not in watch:
        return {**NOTHING, **begin_watch(pool, rewrite, timeout_s, **watch)}
    if done := _instead_of_waiting(module.params, pool):
        return {**NOTHING, "settled": True, **done}
    try:
        names = list(expected) or watched_masters(pool)
    except RefusedError as error:
        silent = error.__cause__
        if not isinstance(silent, LinkError) or silent.code not in PASSING:
            raise
        return seen({}, [no_sentinel(silent)])
    return _check_servers(module, pool, expected, take_snapshots(pool, names, settings=False))


def _check_servers(
    module: AnsibleModule, pool: ConnectionPool, expected: Mapping[str, Expected], snapshots: Mapping[str, Snapshot]
) -> dict[str, Any]:
    """Return the result of a poll that has taken these ``snapshots``."""
    rewrite, watch = module.params["rewrite_config"], module.params["_watch"]
    rows, samples = [], {}
    for name, snapshot in snapshots.items():
        awaited = expected.get(name) or everything(snapshot)
        rows += missing(snapshot, awaited, module.params["max_lag_bytes"])
        samples.update(with_login_errors(pool, snapshot.master_address, attempts(snapshot, awaited.nodes)))
    watched: dict[str, Any] = {}
    if watch:
        watched = end_watch(pool, snapshots, rewrite, not rows, **watch)
        for snapshot in snapshots.values():
            watched = {**lasting_disagreement(snapshot), **watched}
    strays = [
        (name, node, master)
        for name, servers in expected.items()
        for node, master in second_masters(snapshots[name], servers.nodes).items()
        if str(node) not in watched.get("returns", ())
    ]
    may_demote = module.params["demote"] and not module.check_mode
    demoted = _demote_strays(pool, strays, rewrite) if may_demote else []
    is_changed = watched.pop("changed", False) or bool(demoted)
    found = {"changed": is_changed, "second_masters": [str(node) for _name, node, _master in strays]}
    found |= run_ids(snapshots, rows)
    result = {**seen(snapshots, [*demoted, *rows]), **found, **watched}
    if samples:
        result[ATTEMPTS] = samples
    return result


def _demote_strays(pool: ConnectionPool, strays: list[tuple[str, Address, Address]], rewrite: bool) -> list[Missing]:
    """Make each second master a replica, and return a row for each node that was demoted.

    ``strays`` has the name of a master, the node that has come back as a second master, and the real master.
    """
    demoted = []
    for name, node, master in strays:
        if demote(pool.node(node), master, CHANGES_OF_ROLE, rewrite):
            reason = f"came back as a master, and was made a replica of {master}"
            demoted.append(Missing(name, str(node), reason, WAIT_REMEDY))
    return demoted


def _instead_of_waiting(params: Mapping[str, Any], pool: ConnectionPool) -> dict[str, Any]:
    """Do what the role rolling asks for with an internal option, and return the result; nothing without such an option."""
    if holds := params["_holds"]:
        if "run_ids" in holds:
            return end_holds(pool, params["rewrite_config"], **holds)
        return save_held(pool, params["timeout"], **holds)
    if sentinels := params.get("_sentinel_save"):
        return _save_sentinels(pool, sentinels)
    for sentinel, commands in (params["_sentinel_set"] or {}).items():
        (address,) = addresses("_sentinel_set", [sentinel])
        pool.sentinel(address).query_many([("SENTINEL", "SET", *arguments) for arguments in commands])
    # One at a time and in this order, so that a value which a replica rejects never reaches its master.
    for setting in params["_config_set"] or ():
        (address,) = addresses("_config_set", [setting["node"]])
        pool.node(address).query("CONFIG", "SET", setting["name"], setting["value"])
    return {"changed": True} if params["_sentinel_set"] or params["_config_set"] else {}


def _save_sentinels(pool: ConnectionPool, sentinels: list[str]) -> dict[str, Any]:
    """Let each Sentinel save its file. One that cannot must not keep the others from it."""
    answers = pool.gather(
        addresses("_sentinel_save", sentinels), lambda address: pool.sentinel(address).query("SENTINEL", "FLUSHCONFIG")
    )
    faults = {str(address): answer.message for address, answer in answers.items() if isinstance(answer, ServerError)}
    return {"changed": len(faults) < len(answers), "faults": faults}


def seen(snapshots: Mapping[str, Snapshot], rows: list[Missing]) -> dict[str, Any]:
    """Build the module's result for one poll. ``rows`` lists the servers that are not ready yet."""
    return {
        **NOTHING,
        "changed": False,
        "settled": not rows,
        "missing": [row.as_result() for row in rows],
        "mark": progress_token(snapshots, rows),
    }


def main() -> None:
    """Entry point."""
    run_module(SERVERS, poll, NOTHING, answer=OF_SERVERS)


if __name__ == "__main__":
    main()
