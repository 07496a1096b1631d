# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Move
  ansible.builtin.import_tasks: module.yml
  vars:
    __drain_plan_only: false

- name: Keep the result
  redis_ha.sentinel.keep:
    value: "{{ __drain_module | combine({'not_asked_for': __drain_flow.summary.not_asked_for}) }}"
  register: drain_result

- name: Check again
  ansible.builtin.import_tasks: module.yml
  vars:
    __drain_plan_only: true

- name: Keep what was seen
  redis_ha.sentinel.keep:
    value: "{{ __drain_module }}"
  register: __drain_after
  changed_when: false

- name: Show what became of them
  redis_ha.sentinel.say:
    lines: "{{ drain_result | redis_ha.sentinel.drain_lines }}"
