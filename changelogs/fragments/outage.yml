# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
bugfixes:
  - >-
    status_info, health_check, failover - advise waiting if Sentinel will replace a dead master with a current replica.
    Starting that master kept Sentinel from failing over while it loaded, and after a crash of its host lost the writes
    that its append-only file lacked.
  - recover - warn of a master that restarts twice while it loads, and wait for it until ``timeout`` instead of refusing at once.
