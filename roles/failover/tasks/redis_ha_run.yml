# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Open the maintenance window
  ansible.builtin.import_role:
    name: redis_ha.sentinel.window

- name: Reset the results
  ansible.builtin.set_fact:
    failover_plan: {}
    failover_result: {}
    __failover_snapshot_before: {}
    __failover_move: {}
    __failover_restore: {}
    __failover_snapshot_after: {}
    __failover_error: {}
    __failover_hook_error: {}
    __failover_hooks: "{{ __failover_options | redis_ha.sentinel.task_files('failover', ansible_search_path) }}"
    __failover_python: "{{ lookup('redis_ha.sentinel.delegate', 'python') }}"

# Steps that a usual run does not need share an include, so that the output has few skipped tasks.
- name: Move a master in a maintenance window
  module_defaults:
    group/redis_ha.sentinel.all: "{{ lookup('redis_ha.sentinel.connection_options') }}"
  ignore_errors: false
  ignore_unreachable: false
  block:
    - name: Run the pre-check
      ansible.builtin.import_role:
        name: redis_ha.sentinel.precheck
        tasks_from: check
      vars:
        __precheck_options: "{{ __failover_guard.precheck }}"
        __precheck_before_a_move: true
        __precheck_defer_remedy: true
      when: __failover_options.precheck

    - name: Confirm, and run the first hook
      ansible.builtin.include_tasks: redis_ha_before_move.yml
      when: __failover_options.confirm or __failover_hooks.files.values() is any or not __failover_options.precheck

    - name: Move the master
      ansible.builtin.import_tasks: redis_ha_move.yml

    - name: Wait for late replicas
      ansible.builtin.include_tasks: redis_ha_after_move.yml
      when: __failover_guard.postcheck.marker or __failover_next.is_unfinished

    - name: Run the post-check
      ansible.builtin.import_role:
        name: redis_ha.sentinel.postcheck
        tasks_from: check
      vars:
        __postcheck_options: "{{ __failover_guard.postcheck }}"
        postcheck_baseline: "{{ __failover_before.snapshot | default({}) if __failover_next.has_moved else {} }}"
      when: __failover_next.postcheck
  rescue:
    - name: Save the error
      redis_ha.sentinel.keep:
        value:
          cause: >-
            {{ ansible_failed_result | default({})
               | redis_ha.sentinel.decide('hook_cause', ansible_failed_task.no_log | default(false), ansible_failed_task.action | default('')) }}
          task: "{{ ansible_failed_task.name | default('') }}"
      register: __failover_error

    - name: Save that the pre-check could not run
      ansible.builtin.import_role:
        name: redis_ha.sentinel.precheck
        tasks_from: save
      when:
        - __failover_options.precheck and precheck_result.checks is not defined
        - (__failover_error.cause | redis_ha.sentinel.decide('deferral')).is_deferred

- name: Write the report and the history, and show the result
  redis_ha.sentinel.close_window:
    window: "{{ __failover_run | combine(__failover_conclusion.window) }}"
    # The result comes last, after the output of the hooks.
    show: "{{ not __failover_runs_a_last_hook }}"
  register: __window_end

- name: Save the result
  ansible.builtin.import_role:
    name: redis_ha.sentinel.report
    tasks_from: location

- name: Go on to any last hook or error message
  ansible.builtin.include_tasks: redis_ha_end.yml
  when: __failover_runs_a_last_hook or __window_end.failure | length > 0 or __failover_exports_plan
