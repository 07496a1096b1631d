# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# A hook may have run the role move_back, and left its result.
- name: Reset the results # noqa: var-naming[no-role-prefix]
  ansible.builtin.set_fact:
    __rolling_intent: {}
    __rolling_finished: {}
    __rolling_failure: {}
    move_back_result: {}

- name: Fail if some hosts were not maintained
  ansible.builtin.fail:
    msg: >-
      Done: {{ __rolling_progress.done | join(', ') or 'none' }}. Left: {{ __rolling_left | join(', ') }}. The play did not finish the remaining hosts,
      perhaps because --limit leaves them out.
      Rerun without --limit to resume. To maintain some hosts only, name them in rolling_hosts.
  when: __rolling_left | length > 0

- name: Move the masters back, and record the moves
  module_defaults:
    group/redis_ha.sentinel.all: "{{ lookup('redis_ha.sentinel.connection_options') }}"
  vars:
    __rolling_files: {files: "{{ __rolling_give_back.files }}", sentinels: "{{ __rolling_progress.sentinels }}"}
  block:
    - name: Query the Sentinels and the nodes
      redis_ha.sentinel.topology_info:
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      register: __rolling_topology

    - name: Copy the nodes' files
      redis_ha.sentinel.rolling_steps:
        steps: [copy_files]
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false

    # An earlier run was interrupted while it moved these masters. A move that is half done may have left no master that
    # takes writes.
    - name: Finish the moves of the interrupted run
      redis_ha.sentinel.drain:
        hosts: ["{{ item.host }}"]
        master_names: "{{ item.master_names }}"
        prefer: "{{ item.prefer }}"
        max_parallel: "{{ __rolling_options.max_parallel }}"
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      vars:
        __redis_ha_move_options: "{{ __rolling_guard.move }}"
      loop: "{{ __rolling_give_back.finish }}"
      loop_control:
        label: "{{ item.host }}"
      register: __rolling_finished
      failed_when: false

    - name: Record the planned moves
      redis_ha.sentinel.record_moves:
        window: "{{ __rolling_run }}"
        state: "{{ __rolling_give_back.begun }}"
      register: __rolling_intent

    - name: Move the masters back
      ansible.builtin.include_role:
        name: redis_ha.sentinel.move_back
        rolespec_validate: false # The first task checks the variables, and accepts a blank answer.
      vars:
        move_back_state_file: "{{ __rolling_options.state_file }}"
        move_back_max_parallel: "{{ __rolling_options.max_parallel }}"
        move_back_not_after: "{{ __rolling_options.not_after }}"
        move_back_history_file: "{{ __rolling_options.history_file }}"
        __move_back_is_failback: true
        move_back_confirm: false
        move_back_report: false
        # BEGIN generated: move back variables. Edit plugins/module_utils/_model/move_options.py, and run make generate.
        move_back_strategy: "{{ __rolling_options.move_strategy }}"
        move_back_promotion: "{{ __rolling_options.promotion }}"
        move_back_accept_loss: "{{ __rolling_options.move_accept_loss }}"
        move_back_min_sentinels: "{{ __rolling_options.min_sentinels }}"
        move_back_max_lag_bytes: "{{ __rolling_options.max_lag_bytes }}"
        move_back_catch_up_timeout: "{{ __rolling_options.catch_up_timeout }}"
        move_back_timeout: "{{ __rolling_options.move_timeout }}"
        move_back_waivers: "{{ __rolling_options.waivers }}"
        move_back_rewrite_config: "{{ __rolling_options.rewrite_config }}"
        move_back_disconnect_clients: "{{ __rolling_options.disconnect_clients }}"
        move_back_client_libraries: "{{ __rolling_options.client_libraries }}"
        # END generated
        move_back_set_stats: "{{ __rolling_options.set_stats }}"
        move_back_delegate_to: "{{ rolling_delegate_to }}"
        move_back_python_interpreter: "{{ rolling_python_interpreter }}"
  always:
    - name: Record the moves
      redis_ha.sentinel.record_moves:
        window: "{{ __rolling_run }}"
        state: "{{ __rolling_give_back.ended }}"
      when: __rolling_has_stored_intent
      vars:
        __rolling_has_stored_intent: "{{ __rolling_intent.changed | default(false) }}"

    - name: Put the nodes' files back
      redis_ha.sentinel.rolling_steps:
        steps: [put_back_files]
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      when: __rolling_topology.masters is defined
