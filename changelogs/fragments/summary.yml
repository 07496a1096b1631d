# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
release_summary: >-
  A rolling maintenance checks its hosts and task files before anything moves, and says how to resume wherever it stops.
  Deployments with a read-only ``redis.conf`` get a green switchover, and commands start faster. Some runs that used to
  fail halfway are now refused in the plan, so read ``docs/guides/upgrade.md``.
