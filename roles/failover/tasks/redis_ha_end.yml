# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# close_window exported the plan as a per-host stat, which AWX does not pass to the next job.
- name: Export the plan
  ansible.builtin.set_stats:
    data: "{{ __window_end.plan }}"
    aggregate: false
  when: __failover_exports_plan

- name: Run the last hook
  ignore_errors: false
  block:
    - name: Run failover_{{ __failover_last_hook }}
      ansible.builtin.include_tasks: ../../window/tasks/redis_ha_hook.yml
      vars:
        __window_hook: "{{ __failover_hooks.files[__failover_last_hook] }}"
        failover_python_interpreter: "{{ __failover_python }}"
      when: # On the block, these would apply to each task of the hook.
        - __failover_runs_a_last_hook
        - __failover_options[__failover_last_hook] | length > 0
        - not __failover_hooks.missing[__failover_last_hook]
        - not __failover_hooks.rejected[__failover_last_hook]
  rescue:
    - name: Save the error of the hook
      redis_ha.sentinel.keep:
        value:
          cause: "{{ ansible_failed_result | default({}) | redis_ha.sentinel.decide('hook_cause', ansible_failed_task.no_log | default(false)) }}"
          task: "{{ ansible_failed_task.name | default('') }}"
          hook: "{{ __failover_last_hook }}"
      register: __failover_hook_error

    - name: Add the error to the result
      ansible.builtin.set_fact:
        failover_result: "{{ __failover_conclusion.window.result | combine({'way_back': __window_end.result.way_back}) }}"
      no_log: "{{ __redis_ha_guard.hides_results | default(false) }}"

    - name: Export the result again
      ansible.builtin.set_stats:
        data:
          redis_ha_failover: "{{ __window_end.artifact | combine({'error': failover_result.error, 'remedy': failover_result.remedy}) }}"
        aggregate: false
        per_host: "{{ not __failover_guard.run_once }}"
      when: __failover_options.set_stats

- name: Show the result
  redis_ha.sentinel.say:
    lines: "{{ __window_end.msg if __failover_runs_a_last_hook else [] }}"
    failure: "{{ [__window_end.failure, __failover_conclusion.hook_failure] | select | join('\n') }}"
