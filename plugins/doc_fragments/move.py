# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Documentation of the options that say how a master is moved."""

from __future__ import annotations


class ModuleDocFragment:
    """The options that say how a master is moved."""

    DOCUMENTATION = r"""
options:
  # BEGIN generated: move options. Edit plugins/module_utils/_model/move_options.py, and run make generate.
  prefer:
    description:
      - Preferred hosts for the new master, by name or IP address, in any order.
      - A replica there is chosen regardless of its version and of its C(replica-priority), unless that is 0. This option does not decide whether a
        master is moved, and an explicit target takes precedence.
      - A preferred replica is skipped if it is not eligible, or differs from the master in a way that may affect applications. A note gives the reason.
      - The move is refused if none of these hosts has a server. The result lists those that have none.
    type: list
    elements: str
    default: []
  strategy:
    description:
      - How the master is moved.
      - V(fenced) pauses writes on the old master, waits for the replica to catch up, demotes the old master, and then promotes the replica. Requires
        access to the data nodes.
      - V(coordinated) uses C(SENTINEL FAILOVER ... COORDINATED) of Valkey 9. Use it if you have access to the Sentinels only.
      - V(plain) only sends C(SENTINEL FAILOVER). Use it when the master is down. On a healthy master, writes are lost until Sentinel demotes it.
      - V(auto) selects the first that applies of V(fenced), V(plain) if the Sentinels agree that the master is down, and V(coordinated) if Sentinel
        supports it. If none applies, the task fails with the reasons.
    type: str
    choices: ["auto", "fenced", "coordinated", "plain"]
    default: "auto"
  promotion:
    description:
      - Who promotes the replica with the strategy V(fenced). In both cases a Sentinel leads the failover and assigns its epoch.
      - With V(program), the module promotes the replica and notifies every Sentinel immediately. This gives the shortest write pause.
      - With V(sentinel), Sentinel does both. The write pause lasts until Sentinel's next C(INFO) shows the promotion.
      - V(auto) selects V(program) if the module can publish to the Sentinels, its latency is low enough to be faster than they are, and none of them
        has a C(client-reconfig-script). Otherwise it selects V(sentinel). Such a script is called as C(leader) only if Sentinel promotes.
    type: str
    choices: ["auto", "program", "sentinel"]
    default: "auto"
  accept_loss:
    description:
      - Whether to accept the loss of acknowledged writes. Required for the strategy V(plain) unless the master is dead, is seen down by all Sentinels
        or loads a snapshot, and the replica has had a link to it since its own start.
    type: bool
    default: false
  not_after:
    description:
      - Deadline for starting the write pause. Either a time with a time zone, such as C(2026-01-31T02:00:00Z), or a duration from the start of the run,
        such as C(10m), C(2h), or a number of seconds up to 86400.
      - Larger numbers and numbers with a leading zero are refused. Quote the value, because YAML reads an unquoted C(15:30) as the number 930.
      - After the deadline nothing is moved and the task fails, also in check mode.
    type: str
  min_sentinels:
    description:
      - Number of Sentinels that must respond, from 1 to 1000. Defaults to all known Sentinels.
      - Set it to move the master while a Sentinel is down. Quorum and majority are always required.
    type: int
  max_lag_bytes:
    description:
      - Maximum replication lag in bytes of the replica to promote, at the start of the run. At least 0.
    type: int
    default: 10485760
  catch_up_timeout:
    description:
      - Maximum write pause in seconds while the replicas catch up. From 0.05 to 60, and capped at half of the Sentinels' smallest
        C(down-after-milliseconds). On timeout, writes resume and nothing is moved.
      - Before pausing writes, the module verifies that the replica can reach the master's offset within this time.
    type: float
    default: 1.0
  timeout:
    description:
      - Time in seconds to wait for the promotion, and then for all replicas together to follow. From 5 to 86400.
      - If a replica may need a full synchronization, allow enough time for it. Replicas do their full synchronizations one at a time.
      - If Sentinel promotes a different replica and the run moves the master a second time, the timeout applies again.
    type: float
    default: 120.0
  waivers:
    description:
      - Names of checks of M(redis_ha.sentinel.health_check) that may fail.
      - A waiver allows a move despite a difference between the master and its replica. A known data loss requires O(accept_loss), and the prerequisites
        of a move cannot be waived.
    type: list
    elements: str
    default: []
  rewrite_config:
    description:
      - Whether the nodes save their new roles with C(CONFIG REWRITE). Set to V(false) if their configuration files are read-only or managed elsewhere.
        The module then rewrites no file, and notes that a restarted node takes the role in its file.
      - A rewrite also saves every other setting that was changed at run time. If C(loadmodule) or C(replicaof) is in an included file, a node may fail
        to start after a rewrite, or start in its old role.
    type: bool
    default: true
  disconnect_clients:
    description:
      - When the connections to the old and the new master are closed, with the strategy V(fenced).
      - V(auto) closes blocking reads before the demotion, so that job workers keep running. It does the same for ioredis and Lettuce, which then resend
        their writes; while they are in use, writes pause for up to 50 ms longer. Other connections are closed last. The plan warns if there are too
        many to close in time. The connections that the new master had as a replica are closed with its promotion.
      - V(late) closes the connections of both masters last, when the Sentinels report the new one. Blocking reads of the old master fail with
        C(UNBLOCKED).
    type: str
    choices: ["auto", "late"]
    default: "auto"
  client_libraries:
    description:
      - The library of the connections that show none, as on servers before Redis 7.2. Each entry is C(LIBRARY) for all of them, C(host:ADDRESS=LIBRARY)
        for an IP address or a network, or C(user:NAME=LIBRARY).
      - The libraries are V(go-redis), V(ioredis), V(jedis), V(lettuce), V(node-redis), V(redis-py), V(redisson), V(rueidis), V(se.redis), V(valkey-py),
        V(vertx-redis-client), and V(other) for any other.
      - A name that the server shows wins. Then the first matching host or user counts, and then the entry for all.
      - The library decides when a connection is closed. A wrong name can make a client apply a write twice.
    type: list
    elements: str
    default: []
  # END generated
"""
