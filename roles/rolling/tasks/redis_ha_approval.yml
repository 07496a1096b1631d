# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Forget any earlier answer
  ansible.builtin.import_role:
    name: redis_ha.sentinel.window

- name: Get the plan approved
  ansible.builtin.import_role:
    name: redis_ha.sentinel.window
    tasks_from: approve
  vars:
    __window: "{{ __rolling_run }}"
    __window_has_work: true
    __window_plans_again: false
