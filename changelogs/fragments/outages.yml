# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - recover, status_info - while the master is unreachable, read its last ``INFO`` with ``SENTINEL INFO-CACHE``. Give the
    collection's user ``+sentinel|info-cache`` on the Sentinels. Without it, they judge by the replicas' links as before.
bugfixes:
  - recover, failover - refuse with ``loss_not_accepted`` to replace a dead master by a replica that is known to be behind,
    and name the missing bytes. ``accept_loss`` lifts this, and so does the ``target`` of ``recover``.
  - recover - keep Sentinel from promoting a stale replica while a master that was started as advised loads its data.
  - recover, status_info - base the advice to start a master on its own append-only file, report no gap after a slow clean
    shutdown, and say if the master was last seen loading.
  - recover - name a master that keeps crashing while it loads, and print the command that goes on without it.
  - recover - see a closed port if the master's name has an IPv6 address to which the controller has no route.
  - recover - say if the master refuses writes at ``maxmemory`` or after a failed save, and no longer advise starting one
    that is at ``maxclients``.
  - recover - caution against a firewall while waiting, and say in a plan if no node is held.
  - recover role - without an approval, wait for an unreachable master as the module does.
