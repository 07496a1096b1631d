# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: See where the masters are
  hosts: drain
  tasks:
    - name: Ask redis-cli for everything
      ansible.builtin.import_tasks: ../shared/tasks/fleet_seen.yml

    - name: The host that was emptied last has none
      ansible.builtin.assert:
        that: seen_masters.values() | map('split', ':') | map('first') | unique | sort == ['drain-1', 'drain-3'] | map('extract', hostvars, 'address') | sort
        quiet: true
