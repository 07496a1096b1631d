# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Check the variables
  redis_ha.sentinel.guard:
    role: drill
    playbook: "{{ redis_ha_playbook | default(false) }}"
  register: __drill_guard
  run_once: "{{ drill_run_once | redis_ha.sentinel.switch }}"

- name: Open the window
  ansible.builtin.import_tasks: ../../window/tasks/main.yml

- name: Clear the results of an earlier run of this role
  ansible.builtin.set_fact:
    drill_result: {}
    __drill_stop: {}
    __drill_start: {}
    __drill_watch: {}
    __drill_back: {}
    __drill_unwritten: ""

- name: Prove the automatic failover
  module_defaults:
    group/redis_ha.sentinel.all: "{{ lookup('redis_ha.sentinel.connection_options') }}"
  run_once: "{{ drill_run_once | redis_ha.sentinel.switch }}"
  block:
    - name: Refuse to stop a master that must not be stopped
      ansible.builtin.import_tasks: refuse.yml

    - name: Check before the master is stopped
      ansible.builtin.import_role:
        name: redis_ha.sentinel.precheck
        tasks_from: check
      vars:
        __precheck_options: "{{ __drill_guard.precheck }}"
        precheck_delegate_to: "{{ drill_delegate_to }}"
        precheck_run_once: "{{ drill_run_once }}"
        precheck_python_interpreter: "{{ drill_python_interpreter }}"

    - name: Refuse to stop another master
      ansible.builtin.import_tasks: refuse.yml

    - name: Say what is about to happen
      redis_ha.sentinel.say:
        lines: "{{ __drill_flow.plan }}"

    - name: Ask a person
      ansible.builtin.include_tasks: confirm.yml
      when:
        - __drill_options.confirm
        - not __drill_guard.check_mode

    - name: Refuse to stop the master after the window
      ansible.builtin.import_tasks: refuse.yml

    - name: Carry it out
      ansible.builtin.include_tasks: carry_out.yml
      when: not __drill_guard.check_mode

    - name: Work out the result
      redis_ha.sentinel.keep:
        value: "{{ __drill_flow.result }}"
      register: drill_result
  rescue:
    - name: Work out the result after a failure
      redis_ha.sentinel.keep:
        value: "{{ __drill_flow.result }}"
      vars:
        __drill_failed: true
      register: drill_result
  always:
    - name: Write the report
      when:
        - __drill_options.report
        - drill_result.changed
      block:
        - name: Report
          ansible.builtin.import_role:
            name: redis_ha.sentinel.report
          vars:
            report_master_name: "{{ __drill_options.master_name }}"
            __report_instead: "{{ __drill_guard.report }}"
            report_drill: "{{ drill_result }}"
            report_result: "{{ __drill_back }}"
            report_before: "{{ __drill_flow.seen_before }}"
            report_after: "{{ __drill_flow.seen_after }}"
            report_run_once: "{{ drill_run_once }}"
      rescue:
        - name: Note that there is no report
          ansible.builtin.set_fact:
            __drill_unwritten: "Its report could not be written: {{ ansible_failed_result.msg | default('it is not known why', true) }}"

    - name: Write the history
      ansible.builtin.import_tasks: ../../window/tasks/history.yml
      vars:
        __window: "{{ __drill_window }}"
        __window_moves: "{{ __drill_flow.history }}"
        __drill_failed: "{{ drill_result.error is not none }}"
      when:
        - drill_result.changed
        - __drill_options.history_file | length > 0

    - name: Export the result
      ansible.builtin.set_stats:
        data:
          redis_ha_drill: "{{ drill_result | combine({'report_files': report_files}) }}"
        aggregate: false
        per_host: "{{ not drill_run_once | redis_ha.sentinel.switch }}"
      when:
        - __drill_options.set_stats
        - not __drill_guard.check_mode

    - name: Say what came of it
      redis_ha.sentinel.say:
        lines: "{{ [] if __drill_message else __drill_guard.check_mode | ternary(['Nothing was stopped.'], __drill_flow.lines) }}"
        failure: "{{ __drill_message }}"
      when: drill_result.changed or not __drill_message

    - name: Report on the refusal
      ansible.builtin.import_tasks: ../../window/tasks/close.yml
      vars:
        __window: "{{ __drill_window }}"
      when: not drill_result.changed and __drill_message | length > 0
