# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
bugfixes:
  - roles - if a hook gives each host its own value with ``delegate_facts``, each host keeps it. In 1.2.0 all hosts
    got the value of the first one.
  - failover role - ``failover_target`` moves the master even if ``module_defaults`` name other hosts in ``avoid``.
    In 1.2.0 nothing moved, and there was no warning.
  - failover - it warns if ``target`` is not reached because the master is on none of the hosts in ``avoid``.
  - move_back, rolling and drill roles - ``redis_ha_address`` wins over an ``ansible_host`` that is a port forward on
    another node's host. ``move_back`` wrongly said that the master was already on its target.
