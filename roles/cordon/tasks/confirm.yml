# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Plan the change
  ansible.builtin.import_tasks: module.yml
  vars:
    __cordon_plan_only: true

- name: Save the plan
  redis_ha.sentinel.keep:
    value:
      lines: "{{ [cordon_result.msg] + cordon_result.notes }}"
      has_work: "{{ __cordon_servers | length > 0 }}"
  register: __cordon_plan

- name: Reset the result
  ansible.builtin.set_fact:
    cordon_result: {}

- name: Show the plan
  redis_ha.sentinel.say:
    lines: "{{ __cordon_plan.lines }}"

- name: Ask for confirmation
  ansible.builtin.import_role:
    name: redis_ha.sentinel.window
    tasks_from: confirm
  when: __cordon_plan.has_work
