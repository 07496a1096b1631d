# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The steps return here when one has failed, or when a hook or pending_edits.sh must run on a host. The copies of
# redis.conf are restored after a failure too.
- name: Copy the nodes' files, or put them back
  ansible.builtin.import_tasks: edits.yml
  vars:
    __rolling_calls: "{{ __rolling_visit.calls }}"
  run_once: true

- name: Fail if a step has failed
  ansible.builtin.import_tasks: stop.yml

- name: Run the hook
  ansible.builtin.include_tasks: hook.yml
  when: __rolling_visit.is_hook_due and __rolling_options[__rolling_stage ~ '_tasks'] | length > 0

- name: Run the remaining steps
  redis_ha.sentinel.rolling_steps:
    window: "{{ __rolling_run }}"
    batch: "{{ __rolling_batch }}"
    steps: "{{ __rolling_visit.left }}"
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  run_once: true
  register: __rolling_visit

- name: Go on if the steps have ended early again
  ansible.builtin.include_tasks: between_steps.yml
  when: __rolling_visit.goes_on
