# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Query the Sentinels and the nodes
  redis_ha.sentinel.topology_info:
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  register: __move_back_topology
  failed_when: __move_back_topology is failed and 'error' not in __move_back_topology # The next task stops the role.

- name: Fail if the plan is refused
  redis_ha.sentinel.say:
    failure: "{{ __move_back_refusal.msg }}"
    defer_remedy: true
  when: __move_back_refusal.msg | length > 0
