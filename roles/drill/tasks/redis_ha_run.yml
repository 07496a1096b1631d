# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Open the maintenance window
  ansible.builtin.import_role:
    name: redis_ha.sentinel.window

- name: Reset the results
  ansible.builtin.set_fact:
    drill_result: {}
    __drill_trial: {}
    __drill_folder: {}
    __drill_job: {}
    __drill_ready: {}
    __drill_over: {}
    __drill_cleanup: {}
    __drill_stop: {}
    __drill_start: {}
    __drill_watch: {}
    __drill_back: {}
    __drill_failure: {}

- name: Test the automatic failover
  module_defaults:
    group/redis_ha.sentinel.all: "{{ lookup('redis_ha.sentinel.connection_options') }}"
  ignore_errors: false
  ignore_unreachable: false
  block:
    - name: Verify that the drill is allowed
      ansible.builtin.import_tasks: refuse.yml

    - name: Run the pre-check
      ansible.builtin.import_role:
        name: redis_ha.sentinel.precheck
        tasks_from: check
      vars:
        __precheck_options: "{{ __drill_guard.precheck }}"
        __precheck_before_a_move: true
        __precheck_defer_remedy: true

    - name: Verify that the master is the expected one
      ansible.builtin.import_tasks: refuse.yml

    # It tests the login, and finds the unit in which the master runs.
    - name: Try a harmless command on the master's host
      redis_ha.sentinel.ask_host:
        look: "{{ __drill_flow.questions }}"
      delegate_to: "{{ __drill_flow.host }}"
      become: "{{ __drill_options.become }}"
      check_mode: false
      changed_when: false
      failed_when: false
      ignore_errors: true
      ignore_unreachable: true
      register: __drill_trial
      when: __drill_flow.questions | length > 0

    - name: Show the plan
      redis_ha.sentinel.say:
        lines: "{{ __drill_flow.plan }}"

    - name: Ask for confirmation
      ansible.builtin.include_role:
        name: redis_ha.sentinel.window
        tasks_from: redis_ha_confirm
      when:
        - __drill_options.confirm
        - not __drill_guard.check_mode
        - __drill_flow.refusal | length == 0

    - name: Verify that the drill can still begin
      ansible.builtin.import_tasks: refuse.yml

    - name: Run the drill
      ansible.builtin.include_tasks: carry_out.yml
      when: not __drill_guard.check_mode
  rescue:
    - name: Save the error
      redis_ha.sentinel.keep:
        value:
          cause: >-
            {{ {'msg': __drill_refusal} if (ansible_failed_result | default({}) | redis_ha.sentinel.decide('deferral')).is_deferred
               else ansible_failed_result | default({}) }}
      register: __drill_failure

    - name: Save that the pre-check could not run
      ansible.builtin.import_role:
        name: redis_ha.sentinel.precheck
        tasks_from: save
      when: precheck_result | length > 0 and precheck_result.checks is not defined

- name: Save the result
  redis_ha.sentinel.keep:
    value: "{{ __drill_flow.result }}"
  register: drill_result

- name: Close the maintenance window
  ansible.builtin.import_role:
    name: redis_ha.sentinel.window
    tasks_from: close
  vars:
    __window: "{{ __drill_run | combine(__drill_flow.window) }}"
