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

- name: Open the maintenance window
  ansible.builtin.import_role:
    name: redis_ha.sentinel.window

- name: Reset the results
  ansible.builtin.set_fact:
    __rolling_batch: "{{ ansible_play_batch }}"
    __rolling_began_at: "{{ __rolling_now }}"
    __rolling_hooks: "{{ __rolling_options | redis_ha.sentinel.task_files('rolling', ansible_search_path) }}"
    __rolling_finished: {}
    __rolling_topology: {}
    __rolling_cordon: {}
    __rolling_uncordon: {}
    __rolling_drain: {}
    __rolling_wait: {}
    __rolling_health: {}
    __rolling_task_failures: {}

- name: Maintain these hosts
  module_defaults:
    group/redis_ha.sentinel.all: "{{ lookup('redis_ha.sentinel.connection_options') }}"
  block:
    - name: Finish the moves of an interrupted run
      ansible.builtin.import_tasks: finish.yml
      vars:
        __rolling_unfinished: "{{ __rolling_flow.finish }}"

    - name: Query the Sentinels and the nodes
      redis_ha.sentinel.topology_info:
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      run_once: true
      register: __rolling_topology
      failed_when: false

    - name: Fail if these hosts cannot be taken down
      ansible.builtin.import_tasks: stop.yml

    - name: Show the next step
      redis_ha.sentinel.say:
        lines: "{{ __rolling_flow.step.lines }}"
      run_once: true

    - name: Run rolling_before_tasks
      ansible.builtin.include_tasks: hook.yml
      vars:
        __rolling_stage: before
      when: __rolling_options.before_tasks | length > 0

    - name: Fail if the hook has failed
      ansible.builtin.import_tasks: stop.yml

    - name: Record the planned moves
      redis_ha.sentinel.record_moves:
        window: "{{ __rolling_run }}"
        state: "{{ __rolling_flow.begun }}"
      run_once: true

    - name: Cordon these hosts
      redis_ha.sentinel.cordon:
        hosts: "{{ __rolling_flow.step.leave }}"
        state: present
        rewrite_config: "{{ __rolling_options.rewrite_config }}"
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      run_once: true
      register: __rolling_cordon
      failed_when: false
      when: __rolling_options.cordon and __rolling_flow.step.leave | length > 0 and not __rolling_flow.step.is_down

    - name: Fail if a node is not cordoned
      ansible.builtin.import_tasks: stop.yml
      when: __rolling_options.cordon

    - name: Move every master away
      redis_ha.sentinel.drain:
        hosts: "{{ __rolling_flow.step.leave }}"
        # Also the masters that are elsewhere: Sentinel may have moved one to these hosts since the snapshot.
        master_names: "{{ __rolling_flow.step.touched }}"
        targets: "{{ __rolling_flow.step.targets }}"
        max_parallel: "{{ __rolling_options.max_parallel }}"
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      run_once: true
      vars:
        __redis_ha_move_options: "{{ __rolling_guard.move }}"
      register: __rolling_drain
      failed_when: false
      when: __rolling_flow.step.touched | length > 0 and not __rolling_flow.step.is_down

    - name: Record the moves
      redis_ha.sentinel.record_moves:
        window: "{{ __rolling_run }}"
        state: "{{ __rolling_flow.drained }}"
      run_once: true

    - name: Fail if a master is still on the hosts
      ansible.builtin.import_tasks: stop.yml

    - name: Run rolling_maintenance_tasks
      ansible.builtin.include_tasks: hook.yml
      vars:
        __rolling_stage: maintenance

    - name: Fail if the maintenance has failed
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
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      run_once: true
      register: __rolling_wait
      failed_when: false

    - name: Fail if a server is not back
      ansible.builtin.import_tasks: stop.yml

    - name: Run the post-check of every master that has a node on these hosts
      redis_ha.sentinel.health_check:
        master_name: "{{ item }}"
        phase: after
        min_sentinels: "{{ __rolling_options.min_sentinels | default(omit, true) }}"
        max_lag_bytes: "{{ __rolling_options.max_lag_bytes }}"
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      run_once: true
      loop: "{{ __rolling_flow.step.touched }}"
      register: __rolling_health
      failed_when: false
      when: __rolling_options.postcheck

    - name: Fail if the post-check has failed
      ansible.builtin.import_tasks: stop.yml

    - name: Run rolling_after_tasks
      ansible.builtin.include_tasks: hook.yml
      vars:
        __rolling_stage: after
      when: __rolling_options.after_tasks | length > 0

    - name: Fail if the hook has failed
      ansible.builtin.import_tasks: stop.yml

    - name: Uncordon these hosts
      redis_ha.sentinel.cordon:
        hosts: "{{ __rolling_flow.step.leave }}"
        state: absent
        rewrite_config: "{{ __rolling_options.rewrite_config }}"
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      run_once: true
      register: __rolling_uncordon
      failed_when: false
      when: __rolling_options.cordon and __rolling_flow.step.leave | length > 0

    - name: Fail if a node is still cordoned
      ansible.builtin.import_tasks: stop.yml
      when: __rolling_options.cordon

    - name: Record that these hosts are done
      redis_ha.sentinel.record_moves:
        window: "{{ __rolling_run }}"
        state: "{{ __rolling_flow.end.state }}"
      run_once: true
  rescue:
    - name: Save the error
      redis_ha.sentinel.keep:
        value: "{{ ansible_failed_result }}"
      register: __rolling_failure

    - name: Save the result
      redis_ha.sentinel.keep:
        value: "{{ __rolling_flow.end }}"
      register: rolling_result

    - name: Record where the run has stopped
      redis_ha.sentinel.record_moves:
        window: "{{ __rolling_run }}"
        state: "{{ rolling_result.state }}"
      run_once: true
      failed_when: false # The error to report is the one that came before.
      # Without a stage, a task has failed that is no step of the maintenance. Then the file stays as it is.
      when:
        - rolling_result.stage | length > 0
        - rolling_result.state | length > 0

    - name: Run rolling_failure_tasks
      ansible.builtin.include_tasks: hook.yml
      vars:
        __rolling_stage: failure
      when: __rolling_options.failure_tasks | length > 0

    - name: Close the maintenance window
      ansible.builtin.import_role:
        name: redis_ha.sentinel.window
        tasks_from: close
      vars:
        __window: "{{ __rolling_run | combine(__rolling_window) }}"
        __rolling_window:
          state: "{{ rolling_result.state if rolling_result.stage else {} }}"
          failure: "{{ rolling_result.msg or __rolling_failure }}"
          artifact: "{{ rolling_result }}"
          can_resume: true
          is_late: "{{ rolling_result.stage == 'late' }}"
      run_once: true
