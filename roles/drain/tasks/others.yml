# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Plan for all masters
  ansible.builtin.import_tasks: module.yml
  vars:
    __drain_plan_only: true
    __drain_all: true
    __drain_task: List all masters on the hosts

- name: Save the plan for all masters
  redis_ha.sentinel.keep:
    value: "{{ __drain_module }}"
  register: __drain_others
  changed_when: false

- name: Warn about masters that stay on the hosts
  redis_ha.sentinel.say:
    warning: >-
      The drain is limited to {{ __drain_options.master_names | join(', ') }}.
      These masters stay on the hosts: {{ __drain_flow.summary.not_asked_for | join(', ') }}.
      To move every master, leave out master_name and drain_master_names.
  when: __drain_flow.summary.not_asked_for | length > 0
