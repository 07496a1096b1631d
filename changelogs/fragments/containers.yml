# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - examples - ``examples/compose`` starts a deployment with Docker Compose, on which you can try the manual's commands.
bugfixes:
  - status - right after a switchover, it waits up to 2.5 seconds for Sentinel to reconnect to the old master, instead of reporting a network fault.
  - failover - on Redis 6.0, a failback right after a switchover is no longer refused because Sentinel has not yet seen the old master's link.
