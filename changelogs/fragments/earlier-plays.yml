# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
bugfixes:
  - >-
    rolling - the master now leaves a host whose ``ansible_host`` is also the address of another inventory host. If the
    host had a ``redis_ha_address``, 1.3.0 could maintain it with the master still on it.
  - >-
    rolling - a resumed run no longer stops at a replica that could not take over before the maintenance began. The
    state file now lists such replicas.
  - >-
    roles - if a hook sets a fact, and delegates another value to some hosts, the remaining hosts get the fact again.
  - >-
    cordon - after lifting a cordon that could not be saved, a dry run no longer reports a change.
  - >-
    drain, failover, cordon - an inventory name in ``hosts``, ``avoid`` or ``prefer`` now also covers the node on its
    ``ansible_host`` if its ``redis_ha_address`` has only a Sentinel. A drain used to leave the master on such a host.
