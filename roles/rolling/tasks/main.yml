# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Runs on one host: asks all servers, decides the order of the hosts, and hands it to the play on the hosts. That play
# runs tasks/host.yml. After it comes tasks/end.yml.
- name: Check the variables
  redis_ha.sentinel.guard:
    role: rolling
    playbook: "{{ redis_ha_playbook | default(false) }}"
  register: __rolling_guard
  ignore_errors: false

- name: Plan the maintenance
  # Overrides the play's setting. Otherwise the maintenance would start even though its plan was refused.
  ignore_errors: false
  ignore_unreachable: false
  # Each task evaluates this. Reading a large inventory is slow, and is needed only to resume from a state file.
  module_defaults:
    group/redis_ha.sentinel.all: >-
      {{ lookup('redis_ha.sentinel.connection_options')
      | redis_ha.sentinel.decide('rolling_connection', __rolling_state, hostvars | redis_ha.sentinel.host_addresses if 'in_hand' in __rolling_state else {}) }}
  block:
    - name: Query the Sentinels and the nodes
      redis_ha.sentinel.topology_info:
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      register: __rolling_topology
      failed_when: __rolling_topology is failed and 'error' not in __rolling_topology # The plan reports a refusal.

    - name: Run the pre-check of every master
      redis_ha.sentinel.health_check:
        master_name: "{{ item }}"
        phase: before
        min_sentinels: "{{ __rolling_options.min_sentinels | default(omit, true) }}"
        max_lag_bytes: "{{ __rolling_options.max_lag_bytes }}"
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      loop: "{{ __rolling_topology.masters | default({}) | list }}"
      register: __rolling_health
      failed_when: false # The plan reports what has failed for all masters together.

    - name: Read the variables and the task files of each host
      redis_ha.sentinel.guard:
        role: rolling
        hosts: "{{ (__rolling_asked | redis_ha.sentinel.decide('rolling_plan')).hosts }}"
      register: __rolling_own

    - name: Note the name of each host
      ansible.builtin.set_fact:
        __rolling_name: "{{ item }}"
      loop: "{{ __rolling_own.settings | default({}) | list }}"
      delegate_to: "{{ item | default('localhost') }}" # Ansible evaluates it also if the play skips the role.
      delegate_facts: true
      become: false

    - name: Look at the nodes' files
      ansible.builtin.import_tasks: redis_ha_edits.yml
      vars:
        __rolling_calls: "{{ (__rolling_asked | redis_ha.sentinel.decide('rolling_plan')).calls }}"
        __rolling_action: look

    - name: Save the plan
      redis_ha.sentinel.keep:
        value: "{{ __rolling_asked | redis_ha.sentinel.decide('rolling_plan') }}"
      register: rolling_plan

    - name: Show the order of the hosts
      redis_ha.sentinel.say:
        lines: "{{ rolling_plan.lines }}"
        failure: "{{ rolling_plan.refusal }}"
        defer_remedy: true

    - name: Get the plan approved
      ansible.builtin.include_tasks: redis_ha_approval.yml
      when: __rolling_guard.approval.is_needed

    - name: Record the start of the maintenance
      redis_ha.sentinel.record_moves:
        window: "{{ __rolling_run }}"
        state: "{{ rolling_plan.state }}"

    - name: Pass the host order to the next play
      ansible.builtin.add_host:
        name: "{{ item }}"
        groups: redis_ha_rolling_now
        __rolling_start:
          options: "{{ __rolling_options }}"
          began_s: "{{ __rolling_guard.began_s }}"
          serial: "{{ rolling_plan.serial }}"
          sentinels: "{{ rolling_plan.sentinels }}"
          resolved: "{{ rolling_plan.resolved }}"
          edits: "{{ rolling_plan.edits }}"
          blocked_before: "{{ rolling_plan.blocked_before }}"
          skipped_services: "{{ rolling_plan.skipped_services[item] | default([]) }}"
          notes: "{{ rolling_plan.notes }}"
      loop: "{{ rolling_plan.order }}"
      changed_when: false
      when: not __rolling_guard.check_mode
  rescue:
    - name: Save the error
      redis_ha.sentinel.keep:
        value: >-
          {{ {'msg': rolling_plan.refusal, 'error': __rolling_topology.error | default(none)}
             if (ansible_failed_result | redis_ha.sentinel.decide('deferral')).is_deferred else ansible_failed_result }}
      register: __rolling_failure

    - name: Close the maintenance window
      ansible.builtin.import_role:
        name: redis_ha.sentinel.window
        tasks_from: close
      vars:
        __window: "{{ __rolling_run | combine(__rolling_window) }}"
        __rolling_window:
          failure: "{{ __rolling_failure }}"
