# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Runs on each batch of hosts that are taken down together. A task that runs once for the batch never fails itself.
# Instead, every host fails with the same message in the next redis_ha_stop.yml.
- name: Read the options for this host
  redis_ha.sentinel.guard:
    role: rolling
    playbook: "{{ redis_ha_playbook | default(false) }}"
  register: __rolling_guard
  ignore_errors: false

- name: Maintain these hosts
  # Overrides the play's setting. Continuing after a failure would take down this host or the next.
  ignore_errors: false
  ignore_unreachable: false
  module_defaults:
    group/redis_ha.sentinel.all: "{{ lookup('redis_ha.sentinel.connection_options') }}"
  block:
    - name: Check that the deployment can do without the host
      redis_ha.sentinel.rolling_steps:
        window: "{{ __rolling_run }}"
        batch: "{{ __rolling_batch }}"
        steps: [copy_to_finish, finish, put_back, check, copy_to_drain, drain, put_back_with_role, wait_for_aof]
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      run_once: true
      register: __rolling_visit

    - name: Copy the nodes' files, or write their roles
      ansible.builtin.import_tasks: redis_ha_edits.yml
      vars:
        __rolling_calls: "{{ __rolling_visit.calls }}"
        __rolling_action: copy_or_set_role
      run_once: true

    # A stop or a hook comes first. The action then skips itself, because "when" would lose the registered result.
    - name: "{{ __rolling_step_names.drain }}"
      redis_ha.sentinel.rolling_steps:
        window: "{{ __rolling_run }}"
        batch: "{{ __rolling_batch }}"
        steps: "{{ [] if __rolling_visit.stop or __rolling_visit.is_hook_due else __rolling_visit.left }}"
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      run_once: true
      register: __rolling_visit

    - name: Run rolling_before_tasks, the remaining steps, and then rolling_maintenance_tasks
      ansible.builtin.import_tasks: redis_ha_next.yml
      vars:
        __rolling_phase: before

    - name: Wait until every server is back, and run the post-check
      redis_ha.sentinel.rolling_steps:
        window: "{{ __rolling_run }}"
        batch: "{{ __rolling_batch }}"
        steps: [verify, check_takeover, copy_to_uncordon, uncordon, put_back, release]
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      run_once: true
      register: __rolling_visit

    - name: Run rolling_after_tasks, and the remaining steps
      ansible.builtin.import_tasks: redis_ha_next.yml
      vars:
        __rolling_phase: after
  rescue:
    - name: Save the error
      redis_ha.sentinel.keep:
        value: "{{ ansible_failed_result }}"
      register: __rolling_failure

    - name: Save the result
      redis_ha.sentinel.keep:
        value: "{{ __rolling_visit.end | default(__rolling_unknown_end, true) }}"
      register: rolling_result

    - name: Record where the run has stopped
      redis_ha.sentinel.record_moves:
        window: "{{ __rolling_run }}"
        state: "{{ rolling_result.state }}"
      run_once: true
      failed_when: false # The error to report is the one that came before.
      # An empty stage means that a task outside the maintenance steps failed. The state file then stays unchanged.
      when:
        - rolling_result.stage | length > 0
        - rolling_result.state | length > 0

    - name: Open the maintenance window
      ansible.builtin.import_role:
        name: redis_ha.sentinel.window

    - name: Go on to rolling_failure_tasks
      ansible.builtin.include_tasks: redis_ha_hook.yml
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
