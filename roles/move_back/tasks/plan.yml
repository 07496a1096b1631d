# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Query the Sentinels and the nodes
  redis_ha.sentinel.topology_info:
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  register: __move_back_topology

- name: Fail if the plan is refused
  ansible.builtin.fail:
    msg: "{{ __move_back_way.refusal }}"
  when: __move_back_way.refusal | length > 0
