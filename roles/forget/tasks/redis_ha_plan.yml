# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Plan the change
  ansible.builtin.import_tasks: module.yml
  vars:
    __forget_plan_only: true

- name: Fail if the plan is refused
  redis_ha.sentinel.say:
    failure: "{{ forget_result.msg }}"
    defer_remedy: true
  when: forget_result.error | default(none) is truthy

- name: Save the plan
  ansible.builtin.set_fact:
    __forget_plan: "{{ forget_result }}"
    forget_result: {}
