# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Open the maintenance window
  ansible.builtin.import_role:
    name: redis_ha.sentinel.window

- name: Remove servers that are gone from the Sentinels
  module_defaults:
    group/redis_ha.sentinel.all: "{{ lookup('redis_ha.sentinel.connection_options') }}"
  ignore_errors: false
  ignore_unreachable: false
  block:
    - name: Reset the results
      ansible.builtin.set_fact:
        forget_result: {}
        __forget_failure: {}

    - name: Show the plan, and get it approved
      ansible.builtin.include_tasks: approve.yml
      when: __forget_guard.approval.is_needed

    - name: Fail if the deadline has passed
      ansible.builtin.import_role:
        name: redis_ha.sentinel.window
        tasks_from: redis_ha_deadline
      vars:
        __window_not_after: "{{ __forget_options.not_after }}"

    - name: Run the module
      ansible.builtin.import_tasks: module.yml
  rescue:
    - name: Save the error
      redis_ha.sentinel.keep:
        value: "{{ ansible_failed_result }}"
      register: __forget_failure
      changed_when: false

- name: Close the maintenance window
  ansible.builtin.import_role:
    name: redis_ha.sentinel.window
    tasks_from: close
  vars:
    __window: "{{ __forget_window }}"
