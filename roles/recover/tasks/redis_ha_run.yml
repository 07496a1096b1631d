# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Open the maintenance window
  ansible.builtin.import_role:
    name: redis_ha.sentinel.window

- name: Reset the results
  ansible.builtin.set_fact:
    __recover_status: {}
    __recover_plans: {}
    __recover_runs: {}
    __recover_failure: {}

- name: Recover every master that needs it
  module_defaults:
    group/redis_ha.sentinel.all: "{{ lookup('redis_ha.sentinel.connection_options') }}"
  ignore_errors: false
  ignore_unreachable: false
  block:
    - name: Find the masters that are not healthy
      redis_ha.sentinel.status_info:
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      register: __recover_status
      # After a refusal there is no master to plan for, and the role fails at its end.
      failed_when: __recover_status is failed and 'error' not in __recover_status
      when: __recover_options.master_name | length == 0

    - name: Fail if the target is ambiguous
      ansible.builtin.fail:
        msg: "{{ __recover_course.refusal }}"
      when: __recover_course.refusal | length > 0

    # Hold the endangered nodes before asking for approval. Otherwise they could resync from an empty master, and lose
    # their data, while the operator reads the plan.
    - name: "{{ __recover_guard.check_mode | ternary('Plan the recovery', 'Hold the nodes in danger, and plan the recovery') }}"
      redis_ha.sentinel.recover:
        master_name: "{{ item }}"
        nodes: "{{ __recover_options.nodes }}"
        target: "{{ __recover_options.target | default(omit, true) }}"
        keep_diverged: "{{ __recover_options.keep_diverged }}"
        accept_loss: "{{ __recover_options.accept_loss }}"
        min_sentinels: "{{ __recover_options.min_sentinels | default(omit, true) }}"
        rewrite_config: "{{ __recover_options.rewrite_config }}"
        timeout: "{{ __recover_options.timeout }}"
        _plan_only: true
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      # Overrides the check mode that the task would inherit from the play.
      check_mode: "{{ __recover_guard.check_mode or __recover_course.only_examines }}"
      changed_when: __recover_plans.changed | default(false) and not __recover_course.only_examines
      # A refusal for one master must not block the others. The role fails at its end.
      failed_when: false
      register: __recover_plans
      loop: "{{ __recover_course.names }}"
      loop_control:
        label: "{{ item | redis_ha.sentinel.printable }}"

    - name: Show the plan
      redis_ha.sentinel.say:
        lines: "{{ __recover_course.lines }}"
        failure: "{{ __recover_course.refusal }}"

    - name: Carry out the plan
      when:
        - not __recover_guard.approval.is_dry_run
        - __recover_course.to_run | length > 0
      block:
        - name: Get the plan approved
          ansible.builtin.include_role:
            name: redis_ha.sentinel.window
            tasks_from: approve
          vars:
            __window: "{{ __recover_run }}"
            __window_has_work: true
            __window_plans_again: false
            __window_changes_so_far: "{{ __recover_course.holds }}"
          when: __recover_guard.approval.is_needed

        - name: Record the planned moves
          redis_ha.sentinel.record_moves:
            window: "{{ __recover_run }}"
            planned: "{{ __recover_course.planned }}"
          when: __recover_course.planned | length > 0

        - name: Recover the masters
          redis_ha.sentinel.recover:
            master_name: "{{ item }}"
            nodes: "{{ __recover_options.nodes }}"
            target: "{{ __recover_options.target | default(omit, true) }}"
            keep_diverged: "{{ __recover_options.keep_diverged }}"
            accept_loss: "{{ __recover_options.accept_loss }}"
            min_sentinels: "{{ __recover_options.min_sentinels | default(omit, true) }}"
            rewrite_config: "{{ __recover_options.rewrite_config }}"
            timeout: "{{ __recover_options.timeout }}"
            _approved: "{{ __recover_course.approved[item] if __recover_guard.approval.is_needed else [] }}"
          delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
          become: false
          register: __recover_runs
          loop: "{{ __recover_course.to_run }}"
          loop_control:
            label: "{{ item | redis_ha.sentinel.printable }}"
  rescue:
    - name: Save the error
      redis_ha.sentinel.keep:
        value: "{{ ansible_failed_result }}"
      register: __recover_failure

- name: Save the result
  ansible.builtin.set_fact:
    recover_result: "{{ __recover_course.result }}"

- name: Close the maintenance window
  ansible.builtin.import_role:
    name: redis_ha.sentinel.window
    tasks_from: close
  vars:
    __window: "{{ __recover_run | combine(__recover_course.window, {'artifact': {'masters': recover_result}}) }}"
