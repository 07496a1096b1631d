# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# An interrupted run may have left a switchover half done, and copies of redis.conf.
- name: Find the configuration files of the interrupted run
  redis_ha.sentinel.rolling_steps:
    steps: [copy_to_finish]
  throttle: 1
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  register: __rolling_visit

- name: Copy redis.conf
  ansible.builtin.import_tasks: redis_ha_edits.yml
  vars:
    __rolling_action: copy

- name: Finish any switchover of the interrupted run
  redis_ha.sentinel.rolling_steps:
    steps: [finish, put_back]
  throttle: 1
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  register: __rolling_visit

- name: Restore redis.conf from its copy
  ansible.builtin.import_tasks: redis_ha_edits.yml
  vars:
    __rolling_action: put_back
