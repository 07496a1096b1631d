# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Plan first
  ansible.builtin.import_tasks: move.yml
  vars:
    __failover_plan_only: true

- name: Keep the plan
  redis_ha.sentinel.keep:
    value: "{{ __failover_move }}"
  register: failover_plan
  changed_when: false

- name: Note that nothing was moved yet
  ansible.builtin.set_fact:
    __failover_move: {}

- name: Refuse what cannot be planned
  ansible.builtin.fail:
    msg: "{{ __failover_flow.plan_refused }}"
  when: __failover_flow.plan_refused | length > 0

- name: Ask a person
  ansible.builtin.include_tasks: confirm.yml
  when:
    - __failover_options.confirm
    - failover_plan.outcome == 'planned'

- name: Run failover_before_tasks
  ansible.builtin.include_tasks: "{{ __failover_options.before_tasks }}"
  when:
    - __failover_options.before_tasks | length > 0
    - failover_plan.outcome == 'planned'
