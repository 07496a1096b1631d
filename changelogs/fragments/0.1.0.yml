# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
release_summary: >-
  First release: moves the master of a Redis or Valkey deployment under Sentinel on purpose, without losing an acknowledged write and with writes
  standing still for some milliseconds; checks before and after, and reports truthfully what happened.
add object.playbook:
  - name: status
    description: Show masters, replicas and Sentinels, and how fit they are
  - name: precheck
    description: Check whether a master can be moved
  - name: failover
    description: Move a master in a maintenance window, with checks before and after and a report
  - name: history
    description: Show the history of moves
  - name: drain
    description: Move every master away from some hosts
  - name: rolling_maintenance
    description: Restart, reboot or upgrade all hosts, one after the other, without losing a write
  - name: move_back
    description: Move every master back to where it was
  - name: drill
    description: Stop a master that may be hurt, time how Sentinel moves it, and give everything back
  - name: fleet
    description: Check, move or drain many deployments, each with Sentinels of its own, and write one report on all of them
  - name: fleet_report
    description: Write one report on many deployments from what jobs that AWX has sliced have handed on
