# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
release_summary: >-
  A switchover pauses writes more briefly from a distant controller, and sends publishers on to the new master.
  ``recover`` asks Sentinel what a dead master had. ``docs/guides/upgrade.md`` lists what to check when you upgrade.
breaking_changes:
  - roles - a fact that a hook sets with ``delegate_facts`` no longer replaces another host's value, and ``true`` is not
    copied to other hosts. A boolean such as ``is_master`` could become true on a replica. Set such a fact for every host.
minor_changes:
  - failover, drain - the module promotes the replica itself up to a round trip of 90 ms instead of 35 ms. From 25 ms on
    it first raises the other replicas' priorities, which takes up to 10 s.
  - failover - the forecast of the write pause includes the measured round trips.
  - recover, status_info - read an unreachable master's last ``INFO`` from Sentinel. Give an ACL user
    ``+sentinel|info-cache``; without it, they judge by the replicas' links as before.
  - status playbook - the artifact ``redis_ha_status`` has a ``headline`` for notifications.
  - topology_info - nodes have ``aof_rewrite_time_s`` and ``aof_last_rewrite_status``.
  - Many messages are reworded to say what was seen, and to name a possible cause as such. Error codes and the names of
    checks are unchanged.
bugfixes:
  - failover, drain - clients that return to the old master to ``PUBLISH`` are disconnected, and named if they stay.
  - failover, drain - a master that has run ``FT.DICTADD``, ``FT.DICTDEL`` or an ``FT.ALIAS`` command of RediSearch 2
    refuses writes instead of pausing them, because the pause could crash it.
  - failover, drain - if the controller stalls, Sentinel is kept from a replica that does more harm than the chosen one,
    such as one without persistence. After a long stall, ``lossless`` accounts for a further failover.
  - failover, drain - a chosen replica that restarts as an empty master is demoted. If it stops answering for 3 s just
    before its promotion, the switchover is rolled back.
  - failover, drain - before Redis 6.2.6, a round trip of 150 ms no longer aborts the switchover.
  - failover, rolling role - a routine rewrite of an append-only file no longer makes the run choose another replica, or
    wait until its timeout.
  - recover, failover - refuse with ``loss_not_accepted`` to replace a dead master by a replica that is known to be behind.
  - recover - keep Sentinel from promoting a stale replica while a master that was started as advised loads its data.
  - recover, status_info - advise correctly after a slow shutdown, in a crash loop, at ``maxclients`` or ``maxmemory``,
    and without a route to the master's IPv6 address.
  - recover role - without an approval, wait for an unreachable master as the module does.
  - rolling role - a ``restart`` goes on if the only eligible replica shares the master's ``ansible_host``.
  - roles - ``failover``, ``precheck``, ``postcheck`` and the ``status`` playbook run on ansible-core 2.14 and 2.15.
  - Remedies that lead to ``CONFIG REWRITE`` include the step for ``--loadmodule``, and none copies a replica's refused
    ``masterauth`` to the master.
  - AWX - errors name the execution environment or the credential, and ``collections/requirements.yml`` no longer asks
    for a tag that does not exist.
