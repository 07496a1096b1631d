# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Record the planned moves
  redis_ha.sentinel.record_moves:
    window: "{{ __drain_run }}"
    planned: "{{ drain_plan.masters }}"

- name: Move the masters
  ansible.builtin.import_tasks: module.yml
  vars:
    __drain_plan_only: false

- name: Save the result
  redis_ha.sentinel.keep:
    value: "{{ __drain_module | combine({'not_asked_for': __drain_flow.summary.not_asked_for}) }}"
  register: drain_result

- name: Verify that the hosts have no master
  ansible.builtin.import_tasks: module.yml
  vars:
    __drain_plan_only: true
    __drain_task: Verify that the hosts have no master

- name: Save the verification result
  redis_ha.sentinel.keep:
    value: "{{ __drain_module }}"
  register: __drain_after
  changed_when: false

- name: Show the result of each move
  redis_ha.sentinel.say:
    lines: "{{ drain_result | redis_ha.sentinel.result_lines('drain', is_brief=true) }}"
