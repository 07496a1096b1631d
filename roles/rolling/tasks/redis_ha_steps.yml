# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: "{{ __rolling_step_names[__rolling_visit.left[0]] | default('Go on with the host') }}"
  redis_ha.sentinel.rolling_steps:
    window: "{{ __rolling_run }}"
    batch: "{{ __rolling_batch }}"
    steps: "{{ __rolling_visit.left }}"
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  run_once: true
  register: __rolling_visit

- name: Go on with what is due
  ansible.builtin.import_tasks: redis_ha_next.yml
