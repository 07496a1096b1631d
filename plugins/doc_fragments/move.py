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
      - Hosts on which you would like the new master to be, by name or IP address. Their order does not matter.
      - A replica on one of them is chosen ahead of replicas with a better C(replica-priority) or a closer version.
        It is skipped if it is not eligible, has priority 0, or differs from the master in a way that may affect
        applications. A note in the result then gives the reason.
      - This option only influences which replica is chosen, not whether the master moves. An explicit target
        overrides it.
      - The switchover is refused if none of these hosts has a server, since that is probably a typo.
    type: list
    elements: str
    default: []
  strategy:
    description:
      - How to switch over. V(auto) uses a method that loses no writes as long as the master is up.
      - V(fenced) pauses writes on the old master (the I(fence)), waits for the replica to catch up, demotes the old
        master, and then promotes the replica. It needs access to the data nodes.
      - V(coordinated) uses C(SENTINEL FAILOVER ... COORDINATED) of Valkey 9. Use it if you have access to the
        Sentinels only.
      - V(plain) only sends C(SENTINEL FAILOVER). Use it when the master is down. B(A running master keeps accepting
        writes until Sentinel demotes it, and those writes are lost.)
      - V(auto) uses V(fenced) if it can. Otherwise it uses V(plain) if the Sentinels agree that the master is down,
        or else V(coordinated) if Sentinel supports it and the module could log in to the nodes. If none is
        possible, the task fails and says why.
    type: str
    choices: ["auto", "fenced", "coordinated", "plain"]
    default: "auto"
  promotion:
    description:
      - "Who promotes the replica in a V(fenced) switchover: this collection (V(program)) or Sentinel
        (V(sentinel))."
      - With V(program), the module promotes the replica and notifies every Sentinel immediately. This gives the
        shortest write pause.
      - With V(sentinel), the write pause is longer, because it lasts until Sentinel's next C(INFO) shows the
        promotion. In both cases a Sentinel leads the failover and assigns its epoch.
      - V(auto) normally selects V(program). It selects V(sentinel) if the module may not publish to the Sentinels,
        or is too far away to be faster than they are. It also does so if a Sentinel has a
        C(client-reconfig-script), because that script is called as C(leader) only when Sentinel promotes.
    type: str
    choices: ["auto", "program", "sentinel"]
    default: "auto"
  accept_loss:
    description:
      - Whether to go ahead although acknowledged writes may be lost. This allows the strategy V(plain) on a running
        master, and B(also allows promoting a replica that is known to lack data).
      - A replica lacks data if, for example, it has evicted keys, has fewer keys at the same offset, or is missing
        a database that the master uses.
      - "You do not normally need this option to replace a dead master. You do need it if more than the usual
        replication lag would be lost: when the replica has not connected to the master since its own restart, when
        the master is loading an append-only file, or when someone has already promoted another replica."
    type: bool
    default: false
  not_after:
    description:
      - Deadline for starting the write pause. Either a time with a time zone, such as C(2026-01-31T02:00:00Z), or a
        duration from the start of the run, such as C(10m), C(2h), or a number of seconds up to 86400.
      - Larger numbers and numbers with a leading zero are refused. Quote the value, because YAML reads an unquoted
        C(15:30) as the number 930.
      - After the deadline nothing is moved and the task fails, also in check mode.
    type: str
  min_sentinels:
    description:
      - Number of Sentinels that must respond, from 1 to 1000. Defaults to all known Sentinels.
      - Lower it to switch over while a Sentinel is down. Sentinel's quorum and a majority are always required.
    type: int
  max_lag_bytes:
    description:
      - How many bytes a replica may be behind the master at the start and still be eligible. At least 0.
      - This is not an amount of data that may be lost. In a V(fenced) switchover, the replica catches up completely
        before it is promoted.
    type: int
    default: 10485760
  catch_up_timeout:
    description:
      - How many seconds writes may stay paused while the replicas catch up. If they need longer, writes resume and
        the master is not moved. From 0.05 to 60.
      - The value is capped at half of the Sentinels' smallest C(down-after-milliseconds), so that they do not
        mistake the pause for an outage.
      - Before pausing writes, the module verifies that the replica can reach the master's offset within this time.
    type: float
    default: 1.0
  timeout:
    description:
      - How many seconds to wait for the promotion, and then for the replicas to follow the new master. From 5 to
        86400.
      - Raise it if replicas may need a full resync. They resync one at a time, and the timeout covers all of them.
      - If Sentinel promotes a different replica and the run moves the master a second time, the timeout applies
        again.
    type: float
    default: 120.0
  waivers:
    description:
      - Names of checks whose failure you accept, such as V(takeover_settings).
      - Use it to switch over despite a difference between the master and its replica. docs/reference/checks.md
        lists the checks, and says which can be waived. No waiver allows a known loss of data; that takes
        O(accept_loss).
    type: list
    elements: str
    default: []
  rewrite_config:
    description:
      - Whether the nodes save their new roles with C(CONFIG REWRITE). Set to V(false) if their configuration files
        are read-only or managed elsewhere. A node that restarts then comes back in the role that its file gives it.
      - A rewrite also saves every other setting that was changed at run time. If C(loadmodule) or C(replicaof) is
        in an included file, a node may fail to start after a rewrite, or start in its old role. It also fails to
        start if it gets C(--loadmodule) on its command line, as in the official Redis 8 image.
    type: bool
    default: true
  disconnect_clients:
    description:
      - When a V(fenced) switchover closes client connections, which makes the clients look up the new master.
      - V(auto) picks the best moment for each connection. Most are closed at the end. Blocking reads such as
        C(BLPOP) are closed before the demotion, so that job workers reconnect instead of failing. Clients that were
        reading from the promoted replica are disconnected at its promotion.
      - V(auto) also disconnects ioredis and Lettuce early, because they then resend their writes. This adds up to
        50 ms to the write pause. The plan warns if there are too many connections to close in time.
      - V(late) closes all connections to both nodes at the end, once the Sentinels report the new master. Blocking
        reads on the old master then fail with C(UNBLOCKED).
    type: str
    choices: ["auto", "late"]
    default: "auto"
  client_libraries:
    description:
      - Which client libraries your applications use, so that each connection is closed at the right moment. Only
        needed if C(CLIENT LIST) does not show the library, as before Redis 7.2.
      - Write C(LIBRARY) for all connections, C(host:ADDRESS=LIBRARY) for those from an IP address or network, or
        C(user:NAME=LIBRARY) for those of an ACL user.
      - The libraries are V(go-redis), V(ioredis), V(jedis), V(lettuce), V(node-redis), V(redis-py), V(redisson),
        V(rueidis), V(se.redis), V(valkey-py), V(vertx-redis-client), and V(other) for any other.
      - If the server reports a connection's library, that is used. Otherwise the first matching host or user entry
        applies, and then the entry for all connections.
      - B(Naming the wrong library can make a client apply a write twice.)
    type: list
    elements: str
    default: []
  # END generated
"""
