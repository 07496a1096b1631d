# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Run the last hook
  when: __failover_runs_a_last_hook
  block:
    - name: Run failover_after_tasks or failover_failure_tasks
      ansible.builtin.include_tasks: "{{ __failover_hooks.files[__failover_last_hook] }}"
      when:
        - __failover_options[__failover_last_hook] | length > 0
        - not __failover_hooks.missing[__failover_last_hook]
  rescue:
    - name: Save the error of the hook
      redis_ha.sentinel.keep:
        value:
          cause: "{{ ansible_failed_result | default({}) }}"
          task: "{{ ansible_failed_task.name | default('') }}"
          hook: "{{ __failover_last_hook }}"
      register: __failover_hook_error

    - name: Add the error to the result
      redis_ha.sentinel.keep:
        value: "{{ __failover_flow.result | combine({'way_back': __window_end.result.way_back}) }}"
      register: failover_result

    - name: Export the result again
      ansible.builtin.set_stats:
        data:
          redis_ha_failover: "{{ __window_end.artifact | combine({'error': failover_result.error, 'remedy': failover_result.remedy}) }}"
        aggregate: false
        per_host: "{{ not failover_run_once | redis_ha.sentinel.switch }}"
      when: __failover_options.set_stats

- name: Show the result
  redis_ha.sentinel.say:
    lines: "{{ __window_end.msg if __failover_runs_a_last_hook else [] }}"
    failure: "{{ [__window_end.failure, __failover_flow.hook_failure] | select | join('\n') }}"
