# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
requires_ansible: ">=2.16.0"

action_groups:
  all:
    - cordon
    - drain
    - failover
    - forget
    - health_check
    - recover
    - replace_host_info
    - replica
    - replication_marker
    - status_info
    - topology_info
    - wait_for_replicas
    - wait_for_servers
    - watch_failover
