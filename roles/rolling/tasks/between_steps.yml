# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The steps have ended early, because one has failed or a hook is due.
- name: Fail if a step has failed
  ansible.builtin.import_tasks: stop.yml

- name: Run the hook
  ansible.builtin.include_tasks: hook.yml
  when: __rolling_options[__rolling_stage ~ '_tasks'] | length > 0

- name: Run the remaining steps
  redis_ha.sentinel.rolling_steps:
    window: "{{ __rolling_run }}"
    batch: "{{ __rolling_batch }}"
    steps: "{{ __rolling_visit.left }}"
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  run_once: true
  register: __rolling_visit

- name: Fail if the hook or a step has failed
  ansible.builtin.import_tasks: stop.yml
