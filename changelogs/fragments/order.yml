# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - failover, drain - the write pause takes fewer round trips. In the timeline, ``announce`` now comes before ``promote``.
  - failover, drain - grant ``+client|id`` and ``+client|kill`` on the Sentinels, so that a delayed ``SENTINEL FAILOVER`` cannot start a second failover.
bugfixes:
  - failover, drain - a run that is killed right after the promotion no longer leaves two masters, which lost writes behind a proxy.
  - failover, drain - an old master that crashes after its demotion no longer returns as a second master.
  - failover, drain - a delayed demotion can no longer arrive after the result ``aborted`` and leave no master.
  - failover, drain - a leading Sentinel in TILT no longer blocks writes for 30 seconds.
  - failover, drain - a replica that has just restarted and caught up is no longer mistaken for an empty one.
