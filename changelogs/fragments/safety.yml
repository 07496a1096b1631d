# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
bugfixes:
  - recover - no longer promotes a replica next to a master that may only be cut off. If the master times out and the
    Sentinels cannot elect a leader, the run is refused with ``master_heard``, and prints the command that confirms the
    promotion. ``target``, ``accept_loss`` and ``min_sentinels`` each confirm it. A master that refuses connections first
    gets 30 seconds to restart.
  - recover - if the best replica had lost its link before the master died, it waits for the master for most of
    ``timeout``, and says how much the replica has missed.
  - recover - waits for Sentinel's own failover if that is due within ``timeout``, instead of promoting after 30 seconds.
  - recover - does not detach the replicas of an unreachable master if they use an append-only file or a delayed full
    resync. A run that was killed before the promotion could leave the returning master without replicas.
  - failover - warns, also in a dry run, when it uses ``coordinated`` after a node has rejected its login. After a failed
    handover it says for how long Sentinel postpones automatic failovers, and how to shorten that.
  - failover - temporarily raises the priority number of every lagging replica, so that Sentinel prefers the old master to
    it if the run is killed.
  - failover - the plan warns that node-redis can apply pipelined writes twice.
  - cordon - if ``CONFIG REWRITE`` fails, the next run tries again to save the cordon, or its removal.
  - status_info - no longer warns after a clean restart of a master that uses snapshots before Redis 7.0, or
    ``aof-use-rdb-preamble no``. Before Redis 7.0, a crash and a restart from an old snapshot look the same once the replicas
    have resynced, so only ``recover`` still mentions that case.
