# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Your variables and later tasks may use this fact.
- name: Detect the package manager
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", pkg_mgr]

- name: Refresh the lists of packages, and install the new versions
  redis_ha.sentinel.rolling_steps:
    steps: [upgrade]
  become: true
  register: __rolling_upgrade

- name: Restart the services
  ansible.builtin.import_tasks: redis_ha_maintenance_restart.yml
