# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
bugfixes:
  - recover - no longer promotes a replica next to a master that may only be cut off. If the master times out and the
    Sentinels cannot elect a leader, the run is refused with ``master_heard``, and prints the command that confirms the
    promotion. ``target``, ``accept_loss`` and ``min_sentinels`` each confirm it. A master that refuses connections first
    gets 30 seconds to restart.
  - recover - waits for Sentinel's own failover if that is due within ``timeout``, instead of promoting after 30 seconds.
  - recover - does not detach the replicas of an unreachable master if they use an append-only file or a delayed full
    resync. A run that was killed before the promotion could leave the returning master without replicas.
