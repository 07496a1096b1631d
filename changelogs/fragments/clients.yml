# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
bugfixes:
  - failover, drain - a client that was disconnected before any of its writes was refused, such as ioredis from Redis 7.2
    on, no longer stays at the old master if its DNS name or virtual address follows late. The run gives busy writers up
    to half a second to show up on either master, so it also no longer reports them as missing too early.
  - The manual said that every backup goes on during a switchover. One with ``redis-cli --rdb`` is aborted, and the plan
    now warns of it.
minor_changes:
  - failover, drain - if writers were not seen on the new master, a note says how to close their connections once more.
  - failover, drain, status_info - a plan that expects a write pause of over a second says why.
  - failover, drain - the plan's table of clients and the manual know valkey-glide and valkey-go.
  - status_info - the warning ``refused_clients`` reports writes that a replica is refusing now. It does not trigger
    ``fail_on``. If a replica has refused any write since its start, the status takes up to 1.5 s longer.
