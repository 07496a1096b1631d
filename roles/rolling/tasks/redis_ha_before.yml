# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Run rolling_before_tasks
  ansible.builtin.import_tasks: redis_ha_hook.yml

# Those tasks may have moved a master, or restarted a node.
- name: Find the configuration files to copy
  redis_ha.sentinel.rolling_steps:
    steps: [copy_to_drain]
  throttle: 1
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  register: __rolling_visit
