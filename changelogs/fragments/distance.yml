# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - failover, drain - the module now promotes the replica itself up to a round trip of 90 ms instead of 35 ms, which
    shortens the write pause from a distant controller. From 25 ms on it first raises the other replicas' priorities,
    which takes up to 10 s.
  - failover - the forecast of the write pause includes the measured round trips, and a note says if they cause most of it.
bugfixes:
  - failover, drain - if the controller stalled, Sentinel could promote a replica that does more harm than the chosen
    one, such as one without persistence. The run now raises that replica's priority first, which takes up to 10 s, or
    warns if it cannot.
  - failover, drain - the headline now says if writes paused twice, and ``avoid`` documents when that happens.
  - failover, drain - after a long stall or a kill just before the promotion, a run could report ``lossless`` although
    Sentinel was about to fail over again. It now prevents that failover, or waits for it and reports it.
  - failover, drain - a chosen replica that restarts as an empty master is demoted before another node is promoted.
  - failover, drain - if the chosen replica stops answering just before its promotion is sent, the switchover is rolled
    back within seconds instead of leaving no master until Sentinel fails over.
  - failover, drain - before Redis 6.2.6, a switchover was aborted at a round trip of 150 ms, because a query during the
    write pause had less time than that.
