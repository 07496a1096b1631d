# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Plan for all masters
  ansible.builtin.import_tasks: module.yml
  vars:
    __drain_plan_only: true
    __drain_all: true

- name: Keep what was seen of the others
  redis_ha.sentinel.keep:
    value: "{{ __drain_module }}"
  register: __drain_others
  changed_when: false
