# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Check the variables
  redis_ha.sentinel.guard:
    role: failover
    playbook: "{{ redis_ha_playbook | default(false) }}"
  register: __failover_guard
  run_once: "{{ failover_run_once | redis_ha.sentinel.switch }}"

- name: Open the maintenance window
  ansible.builtin.import_role:
    name: redis_ha.sentinel.window

- name: Reset the results
  ansible.builtin.set_fact:
    failover_plan: {}
    failover_result: {}
    __failover_snapshot_before: {}
    __failover_move: {}
    __failover_first: {}
    __failover_snapshot_now: {}
    __failover_location_check: {}
    __failover_restore: {}
    __failover_snapshot_after: {}
    __failover_error: {}
    __failover_hook_error: {}
    __failover_hooks: "{{ __failover_options | redis_ha.sentinel.task_files('failover', ansible_search_path) }}"

# Steps that a usual run does not need share an include, so that the output has few skipped tasks.
- name: Move a master in a maintenance window
  module_defaults:
    group/redis_ha.sentinel.all: "{{ lookup('redis_ha.sentinel.connection_options') }}"
  run_once: "{{ failover_run_once | redis_ha.sentinel.switch }}"
  block:
    - name: Run the pre-check
      ansible.builtin.import_role:
        name: redis_ha.sentinel.precheck
        tasks_from: check
      vars:
        __precheck_options: "{{ __failover_guard.precheck }}"
        __precheck_before_a_move: true
        precheck_delegate_to: "{{ failover_delegate_to }}"
        precheck_python_interpreter: "{{ failover_python_interpreter }}"
      when: __failover_options.precheck

    - name: Confirm, run the first hook, and record the planned moves
      ansible.builtin.include_tasks: before_move.yml
      when: not __failover_options.precheck or __failover_plans_first or __failover_later_hooks | length > 0 or __failover_keeps_history

    - name: Move the master
      ansible.builtin.import_tasks: move.yml

    - name: Record the move, retry, or wait for late replicas
      ansible.builtin.include_tasks: after_move.yml
      when: __failover_keeps_history or __failover_guard.postcheck.marker or __failover_flow.is_unfinished

    - name: Run the post-check
      ansible.builtin.import_role:
        name: redis_ha.sentinel.postcheck
        tasks_from: check
      vars:
        __postcheck_options: "{{ __failover_guard.postcheck }}"
        __postcheck_were_down: "{{ __failover_flow.excused }}"
        postcheck_baseline: "{{ __failover_flow.baseline }}"
        postcheck_delegate_to: "{{ failover_delegate_to }}"
        postcheck_python_interpreter: "{{ failover_python_interpreter }}"
      when: __failover_flow.needs.postcheck
  rescue:
    - name: Save the error
      redis_ha.sentinel.keep:
        value:
          cause: "{{ ansible_failed_result | default({}) }}"
          task: "{{ ansible_failed_task.name | default('') }}"
      register: __failover_error
  always:
    - name: Write the report and the history, and show the result
      redis_ha.sentinel.close_window:
        window: "{{ __failover_run | combine(__failover_flow.window) }}"
        # The result comes last, after the output of the hooks.
        show: "{{ not __failover_runs_a_last_hook }}"
      register: __window_end

    - name: Save the result
      redis_ha.sentinel.keep:
        value: "{{ __window_end.result }}"
      register: failover_result

    - name: Save the location of the report
      ansible.builtin.import_role:
        name: redis_ha.sentinel.report
        tasks_from: location

    - name: Run the last hook, and fail if the run has failed
      ansible.builtin.include_tasks: end.yml
      when: __failover_runs_a_last_hook or __window_end.failure | length > 0
