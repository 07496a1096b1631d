# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Check the variables, and show the request
  redis_ha.sentinel.guard:
    role: drain
    playbook: "{{ redis_ha_playbook | default(false) }}"
  register: __drain_guard
  run_once: "{{ drain_run_once | redis_ha.sentinel.switch }}"

- name: Open the window
  ansible.builtin.import_tasks: ../../window/tasks/main.yml

- name: Move every master away from some hosts
  module_defaults:
    group/redis_ha.sentinel.all: "{{ lookup('redis_ha.sentinel.connection_options') }}"
  run_once: "{{ drain_run_once | redis_ha.sentinel.switch }}"
  block:
    - name: Clear the results of an earlier run of this role
      ansible.builtin.set_fact:
        drain_plan: {}
        drain_result: {}
        __drain_module: {}
        __drain_after: {}
        __drain_others: {}
        __drain_failure: {}

    - name: Plan
      ansible.builtin.import_tasks: module.yml
      vars:
        __drain_plan_only: true

    - name: Keep the plan
      redis_ha.sentinel.keep:
        value: "{{ __drain_module }}"
      register: drain_plan
      changed_when: false

    - name: Show who goes where
      redis_ha.sentinel.say:
        lines: "{{ drain_plan | redis_ha.sentinel.drain_lines }}"

    - name: Stop before anything is moved
      ansible.builtin.fail:
        msg: "{{ __drain_flow.failure }}"
      when: __drain_flow.stop

    - name: See which other masters are on these hosts
      ansible.builtin.include_tasks: others.yml
      when: __drain_options.master_names | length > 0

    - name: Ask a person
      ansible.builtin.include_tasks: confirm.yml
      when:
        - __drain_options.confirm
        - not __drain_guard.check_mode
        - drain_plan.counts.planned | default(0) > 0

    - name: Move them, and check again
      ansible.builtin.include_tasks: move.yml
      when: not __drain_guard.check_mode
  rescue:
    - name: Keep why it has failed
      redis_ha.sentinel.keep:
        value: "{{ ansible_failed_result }}"
      register: __drain_failure
  always:
    - name: Export the result
      ansible.builtin.set_stats:
        data:
          redis_ha_drain: "{{ __drain_flow.summary }}"
        aggregate: false
        per_host: "{{ not drain_run_once | redis_ha.sentinel.switch }}"
      when: __drain_options.set_stats

    - name: Close the window
      ansible.builtin.import_tasks: ../../window/tasks/close.yml
      vars:
        __window: "{{ __drain_window }}"
