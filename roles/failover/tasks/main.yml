# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Check the variables, and show the request
  redis_ha.sentinel.guard:
    role: failover
    playbook: "{{ redis_ha_playbook | default(false) }}"
  register: __failover_guard
  run_once: "{{ failover_run_once | redis_ha.sentinel.switch }}"

- name: Open the window
  ansible.builtin.import_tasks: ../../window/tasks/main.yml

- name: Clear the results of an earlier run of this role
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
    __failover_unwritten: ""

# Steps that a usual run does not need share an include, so that the output has few skipped tasks.
- name: Move a master in a maintenance window
  module_defaults:
    group/redis_ha.sentinel.all: "{{ lookup('redis_ha.sentinel.connection_options') }}"
  run_once: "{{ failover_run_once | redis_ha.sentinel.switch }}"
  block:
    - name: Check before the move
      ansible.builtin.import_tasks: precheck.yml
      when: __failover_options.precheck

    # If the module is interrupted, only the state before the move tells whether it has moved the master.
    - name: Take a snapshot instead
      ansible.builtin.import_tasks: snapshot_before.yml
      when: not __failover_options.precheck

    - name: Show the plan to a person or a hook
      ansible.builtin.include_tasks: prepare.yml
      when: __failover_plans_first or __failover_later_hooks | length > 0

    - name: Move
      ansible.builtin.import_tasks: move.yml

    - name: Retry, or wait for late replicas
      ansible.builtin.include_tasks: unfinished.yml
      when: __failover_flow.is_unfinished

    - name: Check after the move
      ansible.builtin.import_tasks: postcheck.yml
      when: __failover_flow.needs.postcheck

    - name: Work out the result
      redis_ha.sentinel.keep:
        value: "{{ __failover_flow.result }}"
      register: failover_result
  rescue:
    - name: Work out what has failed
      ansible.builtin.import_tasks: result_on_failure.yml
  always:
    - name: Write the report
      ansible.builtin.import_tasks: report.yml
      when: __failover_options.report

    - name: Write the history, and run the last hook
      ansible.builtin.include_tasks: history_and_hooks.yml
      when:
        - not __failover_guard.check_mode
        - __failover_options.history_file | length > 0 or __failover_later_hooks | length > 0

    - name: Export the result
      ansible.builtin.set_stats:
        data:
          redis_ha_failover: "{{ failover_result | redis_ha.sentinel.failover_summary(__failover_options.master_name, report_files) }}"
        # With aggregate, Ansible would join the results of two runs into one text.
        aggregate: false
        per_host: "{{ not failover_run_once | redis_ha.sentinel.switch }}"
      when: __failover_options.set_stats

    - name: Say what came of it
      redis_ha.sentinel.say:
        lines: "{{ [] if __failover_message else __failover_lines }}"
        failure: "{{ __failover_message }}"
