# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Go on to rolling_before_tasks
  ansible.builtin.include_tasks: redis_ha_hook.yml
  vars:
    __rolling_stage: before
  when: __rolling_options.before_tasks | length > 0

# Those tasks may have moved a master, or restarted a node, so the files are copied only now.
- name: "{{ 'Cordon the host, and move any master off it' if __rolling_options.cordon | default(false) else 'Move any master off the host' }}"
  redis_ha.sentinel.rolling_steps:
    steps:
      - [copy_to_drain]
      - "{{ __rolling_steps_to_drain }}"
  throttle: 1
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  register: __rolling_visit

- name: Go on to rolling_maintenance_tasks
  ansible.builtin.include_tasks: "{{ __rolling_maintenance_file }}"
