# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Runs on the hosts that are taken away together. Tasks that run once for all of them never fail by themselves. Instead, every host fails in the next
# stop.yml, with the same message.
- name: Read the options for this host
  redis_ha.sentinel.guard:
    role: rolling
    playbook: "{{ redis_ha_playbook | default(false) }}"
  register: __rolling_guard

- name: Open the window
  ansible.builtin.import_tasks: ../../window/tasks/main.yml

- name: Clear the results of the hosts before these
  ansible.builtin.set_fact:
    __rolling_batch: "{{ ansible_play_batch }}"
    __rolling_began_at: "{{ __rolling_now }}"
    __rolling_topology: {}
    __rolling_cordon: {}
    __rolling_uncordon: {}
    __rolling_drain: {}
    __rolling_wait: {}
    __rolling_health: {}
    __rolling_task_failures: {}

- name: Take these hosts away, and bring them back
  module_defaults:
    group/redis_ha.sentinel.all: "{{ lookup('redis_ha.sentinel.connection_options') }}"
  block:
    - name: Ask every Sentinel and every node
      redis_ha.sentinel.topology_info:
      delegate_to: "{{ rolling_delegate_to }}"
      become: false
      run_once: true
      vars:
        ansible_python_interpreter: "{{ rolling_python_interpreter }}"
      register: __rolling_topology
      failed_when: false

    - name: Stop where it cannot go on
      ansible.builtin.import_tasks: stop.yml

    - name: Say what comes now
      redis_ha.sentinel.say:
        lines: "{{ __rolling_flow.step.lines }}"
      run_once: true

    - name: Run rolling_before_tasks
      ansible.builtin.include_tasks: hook.yml
      vars:
        __rolling_file: "{{ __rolling_options.before_tasks | redis_ha.sentinel.rolling_file }}"
        __rolling_stage: before
      when: __rolling_options.before_tasks | length > 0

    - name: Stop where they have failed
      ansible.builtin.import_tasks: stop.yml

    - name: Cordon these hosts
      redis_ha.sentinel.cordon:
        hosts: "{{ __rolling_flow.step.leave }}"
        state: present
        rewrite_config: "{{ __rolling_options.rewrite_config }}"
      delegate_to: "{{ rolling_delegate_to }}"
      become: false
      run_once: true
      vars:
        ansible_python_interpreter: "{{ rolling_python_interpreter }}"
      register: __rolling_cordon
      failed_when: false
      when: __rolling_options.cordon and __rolling_flow.step.leave | length > 0

    - name: Stop where a node is not cordoned
      ansible.builtin.import_tasks: stop.yml
      when: __rolling_options.cordon

    - name: Move every master away
      redis_ha.sentinel.drain:
        hosts: "{{ __rolling_flow.step.leave }}"
        # Also the masters that are elsewhere: Sentinel may have moved one to these hosts since the snapshot.
        master_names: "{{ __rolling_flow.step.touched }}"
        targets: "{{ __rolling_flow.step.targets }}"
        max_parallel: "{{ __rolling_options.max_parallel }}"
        waivers: "{{ __rolling_options.waivers }}"
        rewrite_config: "{{ __rolling_options.rewrite_config }}"
        min_sentinels: "{{ __rolling_options.min_sentinels | default(omit, true) }}"
        max_lag_bytes: "{{ __rolling_options.max_lag_bytes }}"
      delegate_to: "{{ rolling_delegate_to }}"
      become: false
      run_once: true
      vars:
        ansible_python_interpreter: "{{ rolling_python_interpreter }}"
      register: __rolling_drain
      failed_when: false
      when: __rolling_flow.step.touched | length > 0

    - name: Write the history
      ansible.builtin.import_tasks: ../../window/tasks/history.yml
      vars:
        __window: "{{ __rolling_window }}"
        __window_moves: "{{ __rolling_flow.moves }}"
        __rolling_record: {}
        __rolling_why: ""
      run_once: true
      when: __rolling_of_the_run.history_file | length > 0

    - name: Stop where a master has stayed
      ansible.builtin.import_tasks: stop.yml

    - name: Maintain it
      ansible.builtin.include_tasks: hook.yml
      vars:
        __rolling_file: "{{ __rolling_options.maintenance_tasks | redis_ha.sentinel.rolling_file }}"
        __rolling_stage: maintenance

    - name: Stop where it has failed
      ansible.builtin.import_tasks: stop.yml

    - name: Wait until every server is back, in sync, and seen by every Sentinel
      redis_ha.sentinel.wait_for_servers:
        expected: "{{ __rolling_flow.step.expected }}"
        demote: true
        rewrite_config: "{{ __rolling_options.rewrite_config }}"
        max_lag_bytes: "{{ __rolling_options.max_lag_bytes }}"
        timeout: "{{ __rolling_options.timeout }}"
        stall_timeout: "{{ __rolling_options.stall_timeout }}"
        poll_interval: "{{ __rolling_options.poll_interval }}"
      delegate_to: "{{ rolling_delegate_to }}"
      become: false
      run_once: true
      vars:
        ansible_python_interpreter: "{{ rolling_python_interpreter }}"
      register: __rolling_wait
      failed_when: false

    - name: Stop where something has not come back
      ansible.builtin.import_tasks: stop.yml

    - name: Check every master that has a node on these hosts
      redis_ha.sentinel.health_check:
        master_name: "{{ item }}"
        phase: after
        min_sentinels: "{{ __rolling_options.min_sentinels | default(omit, true) }}"
        max_lag_bytes: "{{ __rolling_options.max_lag_bytes }}"
      delegate_to: "{{ rolling_delegate_to }}"
      become: false
      run_once: true
      vars:
        ansible_python_interpreter: "{{ rolling_python_interpreter }}"
      loop: "{{ __rolling_flow.step.touched }}"
      register: __rolling_health
      failed_when: false
      when: __rolling_options.postcheck

    - name: Stop where a master is not well
      ansible.builtin.import_tasks: stop.yml

    - name: Run rolling_after_tasks
      ansible.builtin.include_tasks: hook.yml
      vars:
        __rolling_file: "{{ __rolling_options.after_tasks | redis_ha.sentinel.rolling_file }}"
        __rolling_stage: after
      when: __rolling_options.after_tasks | length > 0

    - name: Stop where these have failed
      ansible.builtin.import_tasks: stop.yml

    - name: Lift their cordon
      redis_ha.sentinel.cordon:
        hosts: "{{ __rolling_flow.step.leave }}"
        state: absent
        rewrite_config: "{{ __rolling_options.rewrite_config }}"
      delegate_to: "{{ rolling_delegate_to }}"
      become: false
      run_once: true
      vars:
        ansible_python_interpreter: "{{ rolling_python_interpreter }}"
      register: __rolling_uncordon
      failed_when: false
      when: __rolling_options.cordon and __rolling_flow.step.leave | length > 0

    - name: Stop where a cordon is left
      ansible.builtin.import_tasks: stop.yml
      when: __rolling_options.cordon

    - name: Note that these hosts are done
      ansible.builtin.import_tasks: write_state.yml
      run_once: true
      vars:
        __rolling_note: "{{ __rolling_flow.end.state }}"
  rescue:
    - name: Keep where it has stopped
      redis_ha.sentinel.keep:
        value: "{{ __rolling_flow.end }}"
      register: rolling_result

    - name: Note where it has stopped
      ansible.builtin.import_tasks: write_state.yml
      run_once: true
      vars:
        __rolling_note: "{{ rolling_result.state }}"
      # Without a stage, a task has failed that is no step of the maintenance. Then the file stays as it is.
      when:
        - rolling_result.stage | length > 0
        - rolling_result.state | length > 0

    - name: Keep why it has stopped
      redis_ha.sentinel.keep:
        value: "{{ ansible_failed_result }}"
      register: __rolling_failure

    - name: Run rolling_failure_tasks
      ansible.builtin.include_tasks: hook.yml
      vars:
        __rolling_file: "{{ __rolling_options.failure_tasks | redis_ha.sentinel.rolling_file }}"
        __rolling_stage: failure
      when: __rolling_options.failure_tasks | length > 0

    - name: Export the result
      ansible.builtin.set_stats:
        data:
          redis_ha_rolling: "{{ rolling_result }}"
        aggregate: false
      run_once: true
      when: __rolling_options.set_stats

    - name: Close the window
      ansible.builtin.import_tasks: ../../window/tasks/close.yml
      vars:
        __window: "{{ __rolling_window }}"
        __rolling_record: "{{ rolling_result.state if rolling_result.stage else {} }}"
        __rolling_why: "{{ rolling_result.msg or __rolling_failure | redis_ha.sentinel.window_failure }}"
      run_once: true
