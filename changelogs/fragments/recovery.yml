# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
major_changes:
  - recover - restores one master when there is none, there are two, or the Sentinels report the wrong one. It goes on by itself if histories or
    data prove that one node has every write. Otherwise it shows what each node has, and you choose.
  - recover - before it waits or refuses, it holds the nodes whose data are in danger, so that neither Sentinel nor a restarted master
    overwrites them. ``keep_diverged`` restores service and leaves those nodes their data.
minor_changes:
  - health_check, status_info, topology_info - show held nodes. Modules that would promote or change one refuse with ``node_held``.
  - health_check, status_info - return the ``state`` of the deployment. If it is not one working master, messages begin with that, and the remedy
    says what to do next.
  - status playbook - shows one table of all masters. ``fail_on`` sets an exit status for monitoring.
