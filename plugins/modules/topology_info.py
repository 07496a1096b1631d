#!/usr/bin/python
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Ansible module: what every Sentinel and every node reports."""

from __future__ import annotations

DOCUMENTATION = r"""
module: topology_info
short_description: Gather what every Sentinel and node of a Redis or Valkey deployment reports
version_added: 1.0.0
description:
  - Queries the named Sentinels, the other Sentinels that they know, and every node. Returns what each of them reports.
  - The result shows any disagreement. This module does not evaluate health; use M(redis_ha.sentinel.health_check) for
    that.
  - A server that cannot be queried is listed with the reason. The task fails only if no Sentinel can be queried, or
    none knows the master.
  - Sends only read-only commands (C(INFO), C(ROLE), C(CONFIG GET), C(MODULE LIST), and C(SENTINEL) queries), and
    returns no secrets.
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.connection
  - redis_ha.sentinel.connection.action_group
  - redis_ha.sentinel.brief
  - redis_ha.sentinel.attributes
  - redis_ha.sentinel.attributes.idempotent
options:
  master_name:
    description:
      - Name of the master in Sentinel. If omitted or empty, every master that the named Sentinels monitor is shown.
    type: str
  _lock:
    description:
      - Internal to the role rolling, and may change in any release. Also takes the lock of a rolling maintenance.
    type: dict
  _abilities:
    description:
      - Internal to the role rolling, and may change in any release. Also reads what the servers at these addresses can do.
    type: list
    elements: str
  _running:
    description:
      - Internal to the roles, and may change in any release. Also reads the values that the servers at these addresses
        run. Secrets are hashed with O(_salt).
    type: list
    elements: str
  _salt:
    description:
      - Internal to the roles, and may change in any release.
    type: str
seealso:
  - module: redis_ha.sentinel.health_check
  - module: redis_ha.sentinel.failover
"""

EXAMPLES = r"""
- name: Read everything that these Sentinels monitor
  redis_ha.sentinel.topology_info:
    sentinels: ["192.0.2.11:26379", "192.0.2.12:26379"]
  delegate_to: localhost
  register: topology

- name: Show the address of each master
  ansible.builtin.debug:
    msg: "{{ dict(topology.masters.keys() | zip(topology.masters.values() | map(attribute='master'))) }}"

- name: Read one master
  redis_ha.sentinel.topology_info:
    sentinels: ["192.0.2.11:26379"]
    master_name: mymaster
  delegate_to: localhost
"""

RETURN = r"""
masters:
  description:
    - Maps each master's name to what the servers report. The keys below are within each entry, as in
      C(masters.mymaster.nodes).
    - A value that a server does not report is null. A server that could not be queried has only its address, C(error)
      and C(error_code).
  returned: success
  type: dict
  contains:
    master:
      description: The address that all Sentinels report. Null if they disagree.
      type: str
    sentinels:
      description: The state that each Sentinel reports.
      type: list
      elements: dict
      contains:
        address:
          description: Address of the Sentinel.
          type: str
        error:
          description: Why it could not be queried.
          type: str
        error_code:
          description: V(unreachable), V(auth), V(tls), V(not_permitted) or V(error_reply).
          type: str
        version:
          description: Its version.
          type: str
        run_id:
          description: Its own id. Redis 6.0 does not report it.
          type: str
        tilt:
          description: Whether it is in TILT mode, in which it takes no action after a clock jump or a stall.
          type: bool
        process_run_id:
          description: An id that changes at each start, from C(INFO server).
          type: str
          version_added: 1.8.0
        process_id:
          description: Its process id, from C(INFO server).
          type: int
          version_added: 1.8.0
        build_id:
          description: The id of its program's build, which a security fix changes even if the version stays.
          type: str
          version_added: 1.8.0
        config_file:
          description: The path of its configuration file, from C(INFO server).
          type: str
          version_added: 2.0.0
        tilt_total:
          description: How often it has been in TILT since it started. Only Valkey 9 and later report it.
          type: int
        master:
          description: The master's address, as this Sentinel gives it to applications.
          type: str
        flags:
          description: This Sentinel's flags for the master.
          type: list
          elements: str
        role_reported:
          description: The role that the master reported to it last, V(master) or V(replica).
          type: str
        config_epoch:
          description: The configuration epoch of its view.
          type: int
        quorum:
          description: The quorum of this Sentinel.
          type: int
        down_after_ms:
          description: C(down-after-milliseconds) of this Sentinel.
          type: int
        failover_timeout_ms:
          description: C(failover-timeout) of this Sentinel.
          type: int
        parallel_syncs:
          description: C(parallel-syncs) of this Sentinel.
          type: int
        failover_in_progress:
          description: Whether it leads a failover now.
          type: bool
        failover_state:
          description: The state of that failover.
          type: str
        info_age_ms:
          description: The age of its last C(INFO) of the master.
          type: int
        quorum_ok:
          description: Whether it sees quorum and majority.
          type: bool
        quorum_detail:
          description: The reply to C(SENTINEL CKQUORUM).
          type: str
        replicas:
          description: The replicas that it knows.
          type: list
          elements: dict
          contains:
            address:
              description: Address of the replica.
              type: str
            run_id:
              description: Its run id.
              type: str
            flags:
              description: This Sentinel's flags for the replica.
              type: list
              elements: str
            down:
              description: Whether this Sentinel considers it down or is disconnected from it.
              type: bool
            master:
              description: The address that the replica follows.
              type: str
            link_up:
              description: Whether its link to the master was up.
              type: bool
            link_down_ms:
              description: How long that link had been down.
              type: int
            priority:
              description: Its C(replica-priority).
              type: int
            offset:
              description: Its replication offset.
              type: int
            info_age_ms:
              description: The age of this Sentinel's last C(INFO) of it.
              type: int
            announced:
              description: Whether applications are shown this replica.
              type: bool
        sentinels:
          description: The other Sentinels that it knows.
          type: list
          elements: dict
          contains:
            address:
              description: Address of the other Sentinel.
              type: str
            run_id:
              description: Its id.
              type: str
            flags:
              description: This Sentinel's flags for the other Sentinel.
              type: list
              elements: str
            down:
              description: Whether this Sentinel considers it down or is disconnected from it.
              type: bool
            last_hello_ms:
              description: How long ago this Sentinel heard its last hello.
              type: int
    nodes:
      description: The state that each node reports, for every node that a Sentinel knows.
      type: list
      elements: dict
      contains:
        address:
          description: Address of the node, as Sentinel shows it.
          type: str
        host:
          description: The host of that address.
          type: str
        port:
          description: The port of that address.
          type: int
        error:
          description: Why it could not be queried.
          type: str
        error_code:
          description: V(unreachable), V(auth), V(tls), V(not_permitted) or V(error_reply).
          type: str
        product:
          description: V(redis) or V(valkey).
          type: str
        version:
          description: Its version.
          type: str
        run_id:
          description: Its run id, which changes on every start.
          type: str
        foreign:
          description:
            - Whether it belongs to another deployment, although the Sentinels list it. Its replication id differs, and
              its master is not part of this deployment.
            - Such a node is only identified, and not queried further. Null if it cannot be queried.
          type: bool
        hidden:
          description: Whether it is attached to the master but not listed by any Sentinel. It is new, or has
            C(replica-announced no).
          type: bool
        cordoned:
          description:
            - Whether M(redis_ha.sentinel.cordon) has cordoned it. Its C(replica-priority) is then 2000000000 higher.
            - If it cannot be queried, what the Sentinels read last.
          type: bool
        held:
          description:
            - Whether M(redis_ha.sentinel.recover) has put it on hold, so that no resync can overwrite its data.
          type: bool
        hold_remedy:
          description: How to release the hold, with the command. Null if the node is not on hold.
          type: str
        state:
          description:
            - The node's overall state.
            - V(master) and V(in_sync) are healthy. V(behind) means a lag of more than 10 MiB.
            - The others are V(cannot_save), V(waiting_for_snapshot), V(syncing), V(loading), V(connecting),
              V(link_down), V(cannot_log_in), V(cannot_read_format), V(held), V(follows_another), V(second_master),
              V(demoted), V(no_access), V(unreachable), V(dead) and V(foreign).
          type: str
        in_sync:
          description: Whether it is a replica that follows the master directly, with its link up and a lag of at most
            10 MiB.
          type: bool
        uptime_s:
          description: Seconds since it started.
          type: int
        process_id:
          description: Its process id, from C(INFO server).
          type: int
          version_added: 1.1.0
        build_id:
          description: The id of its program's build, which a security fix changes even if the version stays.
          type: str
          version_added: 1.8.0
        role:
          description: V(master) or V(replica).
          type: str
        link:
          description: A replica's link state from C(ROLE). V(connected) is healthy.
          type: str
        loading:
          description: Whether it is loading its data.
          type: bool
        used_memory_bytes:
          description: Memory in use.
          type: int
        maxmemory_bytes:
          description: C(maxmemory), 0 for no limit.
          type: int
        config_file:
          description: Its configuration file. Null if it was started without one.
          type: str
        aof_rewriting:
          description: Whether it is writing its append-only file anew, as after a full resync, or is about to.
          type: bool
          version_added: 1.4.0
        aof_rewrite_time_s:
          description: For how many seconds that rewrite has been running. Null if none is running.
          type: int
          version_added: 1.5.0
        aof_last_rewrite_status:
          description: V(err) if the last rewrite of its append-only file has failed, otherwise V(ok).
          type: str
          version_added: 1.5.0
        rdb_last_save_status:
          description: V(err) if its last background save has failed, otherwise V(ok).
          type: str
          version_added: 1.8.0
        paused_actions:
          description: What is paused. Valkey reports it from 8.1 on.
          type: str
        modules:
          description: Names of the modules that are loaded.
          type: list
          elements: str
        password_set:
          description: Whether C(requirepass) is set.
          type: bool
        master_auth_set:
          description: Whether C(masterauth) is set.
          type: bool
        min_replicas_to_write:
          description: C(min-replicas-to-write).
          type: int
        min_replicas_max_lag_s:
          description: C(min-replicas-max-lag).
          type: int
        full_resyncs:
          description: Full resyncs that it has served since it started.
          type: int
        partial_resyncs:
          description: Partial resyncs that it has served since it started.
          type: int
        replication:
          description: Its replication state.
          type: dict
          contains:
            master:
              description: The address that it follows. Null for a master.
              type: str
            link_up:
              description: Whether its link to the master is up. Null for a master.
              type: bool
            link_down_s:
              description: How long that link has been down.
              type: int
            sync_in_progress:
              description: Whether it is in the middle of a full resync.
              type: bool
            sync_read_bytes:
              description: Bytes of the full resync read so far.
              type: int
            sync_left_bytes:
              description: Bytes left to read.
              type: int
            sync_total_bytes:
              description: Total size of the full resync in bytes.
              type: int
            replid:
              description: Its replication id.
              type: str
            replid2:
              description: Its previous replication id, under which a partial resync is still possible.
              type: str
            offset:
              description: Offset that it has reached.
              type: int
            applied_offset:
              description: Offset up to which it has applied what it received.
              type: int
            second_offset:
              description: Offset at which the previous replication id ended, plus one.
              type: int
            lag_bytes:
              description: How far behind the master it was. Null for a master, and where the two cannot be compared.
              type: int
            priority:
              description: Its C(replica-priority).
              type: int
            read_only:
              description: C(replica-read-only). Null for a master.
              type: bool
            failover_state:
              description: State of a C(FAILOVER) of its own, V(no-failover) if there is none.
              type: str
            backlog_active:
              description: Whether it keeps a backlog for partial resyncs.
              type: bool
            backlog_size_bytes:
              description: Size of the backlog in bytes.
              type: int
            backlog_first_offset:
              description: The first offset in it.
              type: int
            backlog_used_bytes:
              description: Bytes in the backlog.
              type: int
            replicas:
              description: Replicas that are attached to it.
              type: list
              elements: dict
              contains:
                address:
                  description: Address of the replica.
                  type: str
                state:
                  description: State of its link. V(online) is healthy.
                  type: str
                offset:
                  description: Offset that it has acknowledged.
                  type: int
                lag_s:
                  description: Seconds since it acknowledged something.
                  type: int
  sample:
    mymaster:
      master: 192.0.2.21:6379
      sentinels: []
      nodes: []
error:
  description: Error code, from docs/reference/errors.md.
  returned: when the task fails
  type: str
  sample: master_unknown
phase:
  description: What failed, V(options) or V(check).
  returned: when the task fails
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

from collections.abc import Mapping
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._ansible.answers import OF_TOPOLOGY
from ..module_utils._ansible.argspec import TOPOLOGY
from ..module_utils._ansible.module import run_module, stop_on_signals
from ..module_utils._client.abilities import read_abilities
from ..module_utils._client.pool import ConnectionPool
from ..module_utils._client.rolling_lock import Claim, hold, renew
from ..module_utils._client.running import read_running
from ..module_utils._client.snapshots import take_snapshot, take_snapshots, watched_masters
from ..module_utils._info.output import deployment_view, require_master
from ..module_utils._model.identity import own_nodes
from ..module_utils._model.snapshot import Snapshot


def show(module: AnsibleModule, pool: ConnectionPool) -> dict[str, Any]:
    """Return what each Sentinel and node reports about ``master_name``, or about all masters if it is empty.

    With ``_lock``, also take the lock of a rolling maintenance. If that names its ``groups``, only renew it.
    """
    wanted = module.params["master_name"]
    if wanted:
        snapshot = take_snapshot(pool, wanted)
        require_master(snapshot)
        return _result(module, pool, {wanted: snapshot})
    claim = Claim(**module.params["_lock"]) if module.params["_lock"] else None
    if claim and claim.groups:
        renew(pool, claim, stop_on_signals())
        return {"changed": False, "masters": {}}
    snapshots = take_snapshots(pool, watched_masters(pool))
    result = _result(module, pool, snapshots)
    # If no node answers, the plan says why.
    if claim and any(node.role for snapshot in snapshots.values() for node in snapshot.nodes):
        groups = [[str(node.address) for node in own_nodes(of_master)] for of_master in snapshots.values()]
        result["_lock"] = {"groups": groups, "is_leased": hold(pool, claim, groups)}
    return result


def _result(module: AnsibleModule, pool: ConnectionPool, snapshots: Mapping[str, Snapshot]) -> dict[str, Any]:
    result = {"changed": False, "masters": {name: deployment_view(snapshot) for name, snapshot in snapshots.items()}}
    if servers := module.params["_abilities"]:
        result["_stock"] = read_abilities(pool, snapshots, servers)
    if salt := module.params["_salt"]:
        result["_running"] = read_running(pool, snapshots.values(), module.params["_running"] or (), salt)
    return result


def main() -> None:
    """Entry point."""
    servers = {"type": "list", "elements": "str"}
    internal = {"_lock": {"type": "dict"}, "_abilities": servers, "_running": servers}
    run_module({**TOPOLOGY, **internal, "_salt": {"type": "str", "no_log": True}}, show, answer=OF_TOPOLOGY)


if __name__ == "__main__":
    main()
