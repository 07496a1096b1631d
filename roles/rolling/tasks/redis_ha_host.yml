# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# What happens to one host, from top to bottom. With rolling_serial, a batch of hosts takes each step together.
# The first failure on any of them sends them all to "rescue", and no further host is begun. If the last of them
# becomes unreachable, Ansible runs no further task, and the summary is printed as it exits.
#
# The action rolling_steps talks to the servers. With "throttle", the first host of a batch does that, and the others get
# its result. With run_once, they would miss "rescue".
- name: Read the options for this host
  redis_ha.sentinel.guard:
    role: rolling
    playbook: "{{ redis_ha_playbook | default(false) }}"
  register: __rolling_guard
  ignore_errors: false

- name: Maintain the host
  # Overrides the play's setting. Continuing after a failure would take down this host or the next.
  ignore_errors: false
  ignore_unreachable: false
  module_defaults:
    group/redis_ha.sentinel.all: "{{ lookup('redis_ha.sentinel.connection_options') }}"
  block:
    - name: Finish what an interrupted run has left
      redis_ha.sentinel.rolling_steps:
        steps: [copy_to_finish, finish, put_back]
      throttle: 1
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      when: inventory_hostname in __rolling_plan.interrupted

    # This also copies redis.conf. A switchover rewrites it, which would erase the edits that are waiting for the restart.
    - name: Check that the deployment can do without the host
      redis_ha.sentinel.rolling_steps:
        steps: [check, copy_without_hook]
      throttle: 1
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      register: __rolling_visit

    - name: Go on to rolling_before_tasks
      ansible.builtin.include_tasks: redis_ha_before.yml
      vars:
        __rolling_stage: before
      when: __rolling_options.before_tasks | length > 0

    # Sentinel promotes a cordoned node last. If the run stops, the cordon stays.
    # This also restores redis.conf, waits for any append-only file that is being rewritten, and starts to watch the nodes.
    - name: "{{ 'Cordon the host, and move any master off it' if __rolling_options.cordon | default(false) else 'Move any master off the host' }}"
      redis_ha.sentinel.rolling_steps:
        steps: [drain, put_back_with_role, wait_for_aof, watch]
      throttle: 1
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      register: __rolling_visit

    # The restart, the reboot, the upgrade, or your own tasks.
    - name: Go on to rolling_maintenance_tasks
      ansible.builtin.include_tasks: "{{ __rolling_maintenance_file }}"
      vars:
        __rolling_stage: maintenance

    - name: Wait until every server is back, and run the post-check
      redis_ha.sentinel.rolling_steps:
        steps: [verify]
      throttle: 1
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      register: __rolling_visit

    # If a server is late, redis_ha_late.yml asks its host why and finishes the wait, before it goes on to your tasks.
    # That file also asks a host with containers for their images.
    - name: Go on to rolling_after_tasks
      ansible.builtin.include_tasks: redis_ha_{{ 'late' if __rolling_visit.is_late | default(false) or __rolling_has_containers else 'hook' }}.yml
      vars:
        __rolling_stage: after
      when: __rolling_visit.is_late or __rolling_has_containers or __rolling_options.after_tasks | length > 0

    # This also lifts the run's cordon, and takes out the role that the run has lent to a read-only redis.conf.
    - name: Compare the servers with what they were, and record the host as done
      redis_ha.sentinel.rolling_steps:
        steps: [prove, restore_sentinel_edits, check_folders, check_takeover, copy_to_uncordon, uncordon, put_back, release]
      throttle: 1
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      register: __rolling_visit
  rescue:
    - name: Save the error
      redis_ha.sentinel.keep:
        value: "{{ ansible_failed_result }}"
      register: __rolling_failure

    # A node that took a write as a second master is held. It saves here, "explain" copies its file, and "stop" ends the hold.
    - name: Let any held node save its data
      redis_ha.sentinel.rolling_steps:
        steps: [save_held]
      throttle: 1
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      register: __rolling_saved
      ignore_errors: true
      ignore_unreachable: true

    - name: Ask the host about any server that has not come back
      redis_ha.sentinel.rolling_steps:
        steps: [explain]
      become: true
      register: __rolling_why
      ignore_errors: true
      ignore_unreachable: true

    - name: Record where the run has stopped
      redis_ha.sentinel.rolling_steps:
        steps: [stop]
      throttle: 1
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      register: rolling_result

    - name: Reset the results that the report reads
      ansible.builtin.import_role:
        name: redis_ha.sentinel.window

    - name: Go on to rolling_failure_tasks
      ansible.builtin.include_tasks: redis_ha_hook.yml
      vars:
        __rolling_stage: failure
      when: __rolling_options.failure_tasks | length > 0

    - name: Write the report, show how to resume, and fail
      ansible.builtin.import_role:
        name: redis_ha.sentinel.window
        tasks_from: close
      vars:
        __window: "{{ __rolling_run | combine(__rolling_window) }}"
        __rolling_window:
          state: "{{ rolling_result.state }}"
          failure: "{{ rolling_result.msg or __rolling_failure }}"
          artifact: "{{ rolling_result }}"
          can_resume: true
          is_late: "{{ rolling_result.stage == 'late' }}"
      run_once: true
