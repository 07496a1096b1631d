# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


---
# Each step detects what it still has to do, so a killed run can simply be started again.
- name: Change the nodes
  when: replace_host_plan.nodes | length > 0
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  block:
    - name: Finish the moves of an interrupted run
      redis_ha.sentinel.drain:
        hosts: ["{{ __replace_host_options.old }}"]
        master_names: "{{ replace_host_plan.unfinished }}"
        prefer: "{{ replace_host_plan.prefer }}"
        avoid: "{{ replace_host_plan.avoid }}"
      when: replace_host_plan.unfinished | length > 0
      vars:
        __redis_ha_move_options: "{{ __replace_host_guard.move }}"
      register: __replace_host_finished

    - name: Attach each new server in turn
      redis_ha.sentinel.replica:
        master_name: "{{ __replace_host_node.master_name }}"
        address: "{{ __replace_host_node.new }}"
        accept_loss: "{{ __replace_host_options.accept_loss }}"
        max_lag_bytes: "{{ __replace_host_options.max_lag_bytes }}"
        rewrite_config: "{{ __replace_host_options.rewrite_config }}"
        timeout: "{{ __replace_host_options.timeout }}"
        stall_timeout: "{{ __replace_host_options.stall_timeout }}"
      loop: "{{ replace_host_plan.nodes }}"
      loop_control:
        loop_var: __replace_host_node
        label: "{{ __replace_host_node.new }}"
      register: __replace_host_attached

    - name: Compare the new servers with their masters
      redis_ha.sentinel.replace_host_info:
        old_host: "{{ __replace_host_options.old }}"
        new_host: "{{ __replace_host_options.new }}"
        ports: "{{ __replace_host_options.ports }}"
        compare: true
        accept_loss: "{{ __replace_host_options.move_accept_loss }}"
        waivers: "{{ __replace_host_options.waivers }}"
        rewrite_config: "{{ __replace_host_options.rewrite_config }}"
        not_after: "{{ __replace_host_options.not_after | default(omit, true) }}"
      register: __replace_host_compared

    - name: Record the planned moves
      redis_ha.sentinel.record_moves:
        window: "{{ __replace_host_run }}"
        planned: "{{ __replace_host_outcome.planned }}"

    - name: Drain the old host
      redis_ha.sentinel.drain:
        hosts: ["{{ __replace_host_options.old }}"]
        prefer: "{{ __replace_host_compared.prefer }}"
        avoid: "{{ __replace_host_compared.avoid }}"
      when: __replace_host_compared.has_master
      vars:
        __redis_ha_move_options: "{{ __replace_host_guard.move }}"
      register: __replace_host_drained

    - name: Detach the old nodes
      redis_ha.sentinel.replica:
        address: "{{ __replace_host_options.old }}"
        state: absent
        rewrite_config: "{{ __replace_host_options.rewrite_config }}"
      register: __replace_host_detached

- name: Stop the old Sentinel
  ansible.builtin.include_tasks: ../../window/tasks/redis_ha_hook.yml
  vars:
    __window_hook: "{{ __replace_host_hook.files.stop_sentinel_tasks }}"
  when:
    - replace_host_plan.sentinel_runs
    - __replace_host_options.stop_sentinel_tasks | length > 0

- name: Forget the old Sentinel
  redis_ha.sentinel.forget:
    servers: ["{{ __replace_host_options.old }}"]
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  when:
    - replace_host_plan.sentinels | length > 0
    - not replace_host_plan.sentinel_runs or __replace_host_options.stop_sentinel_tasks | length > 0
  register: __replace_host_forgotten
  # The tasks may return before the Sentinel has ended, and the others count it as running until two of its hellos are
  # missing.
  until: __replace_host_forgotten.error | default('') != 'server_in_use'
  retries: 4
  delay: 2
