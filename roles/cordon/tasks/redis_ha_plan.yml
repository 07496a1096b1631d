# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Plan the change
  ansible.builtin.import_tasks: module.yml
  vars:
    __cordon_plan_only: true

- name: Fail if the plan is refused
  redis_ha.sentinel.say:
    failure: "{{ cordon_result.msg }}"
    defer_remedy: true
  when: cordon_result.error | default(none) is truthy

- name: Save the plan
  ansible.builtin.set_fact:
    __cordon_plan: "{{ cordon_result }}"
    cordon_result: {}
