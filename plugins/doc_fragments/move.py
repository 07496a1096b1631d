# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Documentation of the options that say how a master is moved. It must match MOVE in module_utils/_ansible/argspec.py."""

from __future__ import annotations


class ModuleDocFragment:
    """The options that say how a master is moved."""

    DOCUMENTATION = r"""
options:
  prefer:
    description:
      - Hosts to go to first, by name or IP address, in any order. A replica there is promoted whatever its C(replica-priority) above 0 and its
        version. The option does not decide whether a master is moved, and a named target wins over it.
      - A replica there is passed over if it is not eligible, or differs from the master in a way that may hurt applications. A note says why.
      - At least one of these hosts must have a server, or the move is refused. The result names the others.
    type: list
    elements: str
    default: []
  min_sentinels:
    description:
      - How many Sentinels must answer, from 1 to 1000. If left out, all that are known must.
      - Set it to move although a Sentinel is down. Quorum and majority are demanded in any case.
    type: int
  strategy:
    description:
      - V(fenced) stops writes on the old master, sees the replica catch up, demotes the old master, and then promotes the replica.
        Needs to reach the data nodes.
      - V(coordinated) is Valkey 9's own C(SENTINEL FAILOVER ... COORDINATED), for callers who may talk to Sentinels only.
      - V(plain) is C(SENTINEL FAILOVER) alone. Right when the master is down. On a healthy master it loses what is written until Sentinel demotes that master.
      - V(auto) is V(fenced) where that can be done, else V(plain) if the Sentinels agree that the master is down, else V(coordinated) where
        Sentinel has it, else the task fails and says what stands in the way.
    type: str
    choices: [auto, fenced, coordinated, plain]
    default: auto
  promotion:
    description:
      - Who promotes the replica when the strategy is V(fenced). Either way a Sentinel leads the failover and gives it its epoch.
      - V(program) promotes it and announces it to every Sentinel at once. The module does that, and it gives the shortest write pause.
      - V(sentinel) leaves both to Sentinel, in its own time. The write pause lasts until Sentinel's next C(INFO) shows the promotion.
      - V(auto) is V(program) if the module can publish to the Sentinels, is near enough to be faster than they are, and none of them has a
        C(client-reconfig-script). Otherwise it is V(sentinel).
        Such a script is called as C(leader) only if Sentinel promotes.
    type: str
    choices: [auto, program, sentinel]
    default: auto
  disconnect_clients:
    description:
      - When the connections to the old master are closed, with the strategy V(fenced).
      - V(auto) closes blocking reads before the demotion, so that job workers keep running. It does the same for ioredis and Lettuce, which then
        resend their writes; while they are in use, writes pause for 50 ms longer. Other connections are closed last.
      - V(late) closes all connections last, when the Sentinels report the new master. Blocking reads fail with C(UNBLOCKED).
    type: str
    choices: [auto, late]
    default: auto
  accept_loss:
    description:
      - Whether acknowledged writes may be lost. The strategy V(plain) is refused without it if the master answers and is not loading.
    type: bool
    default: false
  not_after:
    description:
      - The latest moment at which writes may be stopped. A time with its zone such as C(2026-01-31T02:00:00Z), or a duration from the start of
        the run, such as C(10m), C(2h), or up to 86400 seconds.
      - A larger number, and one with a leading zero, is refused. Quote the value in YAML, which makes the number 930 of an unquoted C(15:30).
      - After that moment nothing is moved, and the task fails, also in check mode.
    type: str
  max_lag_bytes:
    description:
      - How far behind the master the replica to promote may be when the run begins, in bytes. At least 0.
    type: int
    default: 10485760
  catch_up_timeout:
    description:
      - How many seconds the write pause may last until the replicas have caught up. From 0.05 to 60, and never more than half of the smallest
        C(down-after-milliseconds) of the Sentinels. When it has passed, writes resume and nothing is moved.
      - Before writes are stopped, the replica must show that it can reach the master's offset within this time.
    type: float
    default: 1.0
  timeout:
    description:
      - How many seconds to wait for the promotion, and then for all replicas together to follow. From 5 to 86400.
      - If a replica may need a full synchronisation, set it longer than that takes. Replicas that need one get it one after the other.
      - A run that moves the master on from where Sentinel had promoted a replica waits as long once more.
    type: float
    default: 120.0
  waivers:
    description:
      - Names of checks whose critical finding is accepted, as M(redis_ha.sentinel.health_check) names them.
      - This lifts a refusal for a difference between the master and its replica. A known loss needs O(accept_loss), and what a move cannot do
        without is demanded in any case.
    type: list
    elements: str
    default: []
  rewrite_config:
    description:
      - Whether the nodes save their new roles with C(CONFIG REWRITE). Set it to V(false) if their files are read-only or managed elsewhere. Then
        the module rewrites no file, and a note says that a restarted node takes the role that its file gives it.
      - A rewrite also saves every other setting that was changed at run time. If C(loadmodule) or C(replicaof) stands in an included file, a node may
        not start after a rewrite, or start in its old role.
    type: bool
    default: true
"""
