# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# These masters move to another node on the same host, which a drain cannot do.
- name: Move the masters, and add the results
  block:
    - name: Move the masters within their hosts
      redis_ha.sentinel.failover:
        master_name: "{{ item.name }}"
        target: "{{ item.planned_master }}"
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      vars:
        __redis_ha_move_options: "{{ __move_back_guard.move }}"
        __redis_ha_failback_waivers: "{{ __move_back_way.waivers }}"
      register: __move_back_within
      loop: "{{ __move_back_way.within_hosts }}"
      loop_control:
        label: "{{ item.name | redis_ha.sentinel.printable }}"
  always:
    - name: Add the results to those of the drains
      ansible.builtin.set_fact:
        move_back_result: "{{ move_back_result | redis_ha.sentinel.decide('move_back_result', __move_back_within) }}"
      no_log: "{{ __redis_ha_guard.hides_results | default(false) }}"
