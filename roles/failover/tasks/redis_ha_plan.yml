# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Plan the move
  ansible.builtin.import_tasks: redis_ha_move.yml
  vars:
    __failover_plan_only: true

- name: Save the plan
  redis_ha.sentinel.keep:
    value: "{{ __failover_move }}"
  register: failover_plan
  changed_when: false

- name: Reset the result of the move
  ansible.builtin.set_fact:
    __failover_move: {}

- name: Fail if the move is refused
  redis_ha.sentinel.say:
    failure: "{{ failover_plan.msg | default('no message was returned', true) }}"
    defer_remedy: true
  when: failover_plan.outcome is not defined or failover_plan.error is truthy

- name: Ask for confirmation
  ansible.builtin.include_tasks: redis_ha_confirm.yml
  when:
    - __failover_options.confirm
    - __failover_before_fault | length == 0
    - failover_plan.outcome == 'planned'

- name: Fail if the file of failover_before_tasks cannot be loaded
  redis_ha.sentinel.say:
    failure: "{{ __failover_before_fault }} Nothing was changed."
    error: option_invalid
  when:
    - __failover_before_fault | length > 0
    - failover_plan.outcome == 'planned'

- name: Run failover_before_tasks
  ansible.builtin.include_tasks: ../../window/tasks/redis_ha_hook.yml
  vars:
    __window_hook: "{{ __failover_hooks.files.before_tasks }}"
    failover_python_interpreter: "{{ __failover_python }}"
  when:
    - __failover_options.before_tasks | length > 0
    - failover_plan.outcome == 'planned'
