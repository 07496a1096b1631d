# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Plan the change
  ansible.builtin.import_tasks: module.yml
  vars:
    __cordon_plan_only: true

- name: Save the plan
  ansible.builtin.set_fact:
    __cordon_plan: "{{ cordon_result }}"
    cordon_result: {}
