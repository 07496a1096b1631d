# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Plan the change
  ansible.builtin.import_tasks: module.yml
  vars:
    __forget_plan_only: true

- name: Save the plan
  redis_ha.sentinel.keep:
    value:
      lines: "{{ [forget_result.msg] + forget_result.notes }}"
      has_work: "{{ __forget_servers | length > 0 }}"
  register: __forget_plan

- name: Reset the result
  ansible.builtin.set_fact:
    forget_result: {}

- name: Show the plan
  redis_ha.sentinel.say:
    lines: "{{ __forget_plan.lines }}"

- name: Ask for confirmation
  ansible.builtin.import_role:
    name: redis_ha.sentinel.window
    tasks_from: confirm
  when: __forget_plan.has_work
