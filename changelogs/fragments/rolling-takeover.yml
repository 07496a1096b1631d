# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
breaking_changes:
  - rolling role - it stops at the first replica that the maintenance has made unable to take over, for example with
    a ``maxmemory`` below the size of the data, if the same change on the remaining hosts would leave no replica to
    move the master to. That host stays cordoned until the run is resumed.
    If the change is meant for that host only, add
    ``fit_replicas`` to ``waivers``.
minor_changes:
  - health_check - ``promotion_blockers`` lists what keeps replicas from being promoted until they are repaired.
bugfixes:
  - rolling role - if no replica can take over because of its settings, the run maintains their hosts first, so that
    a corrected play can undo its own change. The pre-check used to refuse that.
  - rolling role - with ``min_sentinels``, a dead Sentinel causes only a warning if the Sentinels run outside the
    inventory. 1.2.0 refused the run.
