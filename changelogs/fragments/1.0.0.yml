# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
release_summary: >-
  First release. It moves a Redis or Valkey master under Sentinel to a replica without losing an acknowledged write, with checks before and
  after and a report. If you have installed an earlier commit, follow the upgrade steps in ``docs/compatibility.md``.
add object.playbook:
  - name: status
    description: Show every master, its replicas and its Sentinels
  - name: precheck
    description: Check whether a master can be moved
  - name: failover
    description: Move a master in a maintenance window, with checks and a report
  - name: history
    description: Show the history of moves
  - name: drain
    description: Move every master off some hosts
  - name: rolling_maintenance
    description: Restart, reboot or upgrade all hosts in turn
  - name: move_back
    description: Move every master back to where it was
  - name: replace_host
    description: Replace a host without losing a write
  - name: recover
    description: Make the node with the newest data the only master when Sentinel cannot
  - name: drill
    description: Stop a master, time Sentinel's automatic failover, and fail back
  - name: fleet
    description: Check, move or drain many deployments, with one report
  - name: fleet_report
    description: Merge the results of AWX job slices into one report
  - name: cordon
    description: Keep the nodes on some hosts from being promoted
  - name: forget
    description: Let the Sentinels forget replicas and Sentinels that are gone
