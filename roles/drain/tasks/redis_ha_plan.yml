# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Plan the moves
  ansible.builtin.import_tasks: module.yml
  vars:
    __drain_plan_only: true

- name: Save the plan
  redis_ha.sentinel.keep:
    value: "{{ __drain_module }}"
  register: drain_plan
  changed_when: false
