# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Open the maintenance window
  ansible.builtin.import_role:
    name: redis_ha.sentinel.window

- name: Move every master away from some hosts
  module_defaults:
    group/redis_ha.sentinel.all: "{{ lookup('redis_ha.sentinel.connection_options') }}"
  ignore_errors: false
  ignore_unreachable: false
  block:
    - name: Reset the results
      ansible.builtin.set_fact:
        drain_plan: {}
        drain_result: {}
        __drain_module: {}
        __drain_after: {}
        __drain_others: {}
        __drain_failure: {}

    - name: Make the plan
      ansible.builtin.import_tasks: redis_ha_plan.yml

    - name: Show the plan
      redis_ha.sentinel.say:
        lines: "{{ drain_plan | redis_ha.sentinel.result_lines('drain') }}"

    - name: Fail if the plan is refused
      redis_ha.sentinel.say:
        failure: "{{ __drain_flow.failure }}"
        defer_remedy: true
      when: __drain_flow.stop

    - name: Find the other masters on these hosts
      ansible.builtin.include_tasks: others.yml
      when: __drain_options.master_names | length > 0

    - name: Get the plan approved
      ansible.builtin.include_role:
        name: redis_ha.sentinel.window
        tasks_from: approve
      vars:
        __window: "{{ __drain_run }}"
        __window_has_work: "{{ drain_plan.masters | default([]) | map(attribute='changed') is any }}"
        __window_plans_again: true
      when: __drain_guard.approval.is_needed

    - name: Move the masters, and verify the result
      ansible.builtin.include_tasks: move.yml
      when: not __drain_guard.check_mode
  rescue:
    - name: Save the error
      redis_ha.sentinel.keep:
        value: "{{ ansible_failed_result }}"
      register: __drain_failure

- name: Close the maintenance window
  ansible.builtin.import_role:
    name: redis_ha.sentinel.window
    tasks_from: close
  vars:
    __window: "{{ __drain_run | combine(__drain_window) }}"
