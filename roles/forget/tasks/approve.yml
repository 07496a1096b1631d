# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Make the plan
  ansible.builtin.import_tasks: redis_ha_plan.yml

- name: Show the plan
  redis_ha.sentinel.say:
    lines: "{{ [__forget_plan.msg] + __forget_plan.notes }}"

- name: Get the plan approved
  ansible.builtin.include_role:
    name: redis_ha.sentinel.window
    tasks_from: approve
  vars:
    __window:
      role: forget
      guard: "{{ __forget_guard }}"
      plan: "{{ __forget_plan }}"
    __window_has_work: "{{ __forget_plan.forgotten | length > 0 }}"
    __window_plans_again: true
