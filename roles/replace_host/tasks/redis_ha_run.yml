# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Open the maintenance window
  ansible.builtin.import_role:
    name: redis_ha.sentinel.window

- name: Replace a host
  module_defaults:
    group/redis_ha.sentinel.all: "{{ lookup('redis_ha.sentinel.connection_options') }}"
  ignore_errors: false
  ignore_unreachable: false
  block:
    - name: Reset the results
      ansible.builtin.set_fact:
        replace_host_plan: {}
        __replace_host_finished: {}
        __replace_host_attached: {}
        __replace_host_compared: {}
        __replace_host_drained: {}
        __replace_host_detached: {}
        __replace_host_forgotten: {}
        __replace_host_failure: {}
        __replace_host_hook: "{{ __replace_host_options | redis_ha.sentinel.task_files('replace_host', ansible_search_path) }}"

    - name: Make the plan
      ansible.builtin.import_tasks: redis_ha_plan.yml

    - name: Show the plan
      redis_ha.sentinel.say:
        lines: "{{ [] if replace_host_plan.error | default(none) else __replace_host_outcome.plan }}"
        failure: "{{ replace_host_plan.error | default('', true) }}"
        defer_remedy: true

    - name: Fail if the task file cannot be loaded
      ansible.builtin.fail:
        msg: "{{ __replace_host_fault }} Nothing was changed."
      vars:
        # The file is included only if the old Sentinel runs.
        __replace_host_fault: >-
          {{ __replace_host_hook.missing.stop_sentinel_tasks
             or (__replace_host_hook.rejected.stop_sentinel_tasks if replace_host_plan.sentinel_runs else '') }}
      when: __replace_host_fault | length > 0

    - name: Get the plan approved
      ansible.builtin.include_role:
        name: redis_ha.sentinel.window
        tasks_from: approve
      vars:
        __window: "{{ __replace_host_run }}"
        __window_has_work: "{{ __replace_host_outcome.has_work }}"
        __window_plans_again: true
      when: __replace_host_guard.approval.is_needed

    - name: Replace the servers
      ansible.builtin.include_tasks: redis_ha_steps.yml
      when:
        - not __replace_host_guard.check_mode
        - __replace_host_outcome.has_work
  rescue:
    - name: Save the error
      redis_ha.sentinel.keep:
        value: >-
          {{ (replace_host_plan if (ansible_failed_result | redis_ha.sentinel.decide('deferral')).is_deferred else ansible_failed_result)
             | redis_ha.sentinel.decide('hook_cause', ansible_failed_task.no_log | default(false), ansible_failed_task.action | default('')) }}
      register: __replace_host_failure
      changed_when: false

    - name: Save that the plan has failed
      ansible.builtin.set_fact:
        replace_host_plan: "{{ replace_host_plan | combine({'failed': true}) }}"
      no_log: "{{ __redis_ha_guard.hides_results | default(false) }}"
      when: replace_host_plan.error | default(none) is truthy

- name: Close the maintenance window
  ansible.builtin.import_role:
    name: redis_ha.sentinel.window
    tasks_from: close
  vars:
    __window: "{{ __replace_host_run | combine(__replace_host_outcome.window) }}"
