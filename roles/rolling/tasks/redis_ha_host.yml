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
      ansible.builtin.include_tasks: redis_ha_finish.yml
      when: inventory_hostname in __rolling_plan.interrupted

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

    # A switchover rewrites redis.conf, which would erase the edits that are waiting for the restart.
    - name: Copy redis.conf, or only make sure that it names the master
      ansible.builtin.import_tasks: redis_ha_edits.yml
      vars:
        __rolling_action: copy_or_set_role

    # Sentinel promotes a cordoned node last. If the run stops, the cordon stays.
    - name: "{{ 'Cordon the host, and move any master off it' if __rolling_options.cordon | default(false) else 'Move any master off the host' }}"
      redis_ha.sentinel.rolling_steps:
        steps: [drain, put_back_with_role]
      throttle: 1
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      register: __rolling_visit

    - name: Restore redis.conf from its copy, with the node's new role
      ansible.builtin.import_tasks: redis_ha_edits.yml
      vars:
        __rolling_action: put_back

    - name: Wait for any append-only file that is being rewritten, and start to watch the nodes
      redis_ha.sentinel.rolling_steps:
        steps: [wait_for_aof, watch]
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

    - name: Note which servers were restarted, and check that the replicas can take over
      redis_ha.sentinel.rolling_steps:
        steps: [prove, check_takeover, copy_to_uncordon]
      throttle: 1
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      register: __rolling_visit

    - name: Look at each node's dir, and copy redis.conf if there is something to undo
      ansible.builtin.import_tasks: redis_ha_edits.yml
      vars:
        __rolling_action: look_or_copy

    # If the node may not write its redis.conf, the run has written the node's role there for the restart.
    - name: Lift the run's cordon, and restore a read-only redis.conf
      ansible.builtin.include_tasks: redis_ha_uncordon.yml
      when: __rolling_visit.has_cleanup

    - name: Record the host as done
      redis_ha.sentinel.rolling_steps:
        steps: [check_folders, release]
      throttle: 1
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      register: __rolling_visit
  rescue:
    - name: Save the error
      redis_ha.sentinel.keep:
        value: "{{ ansible_failed_result }}"
      register: __rolling_failure

    - name: Restore redis.conf, if a copy is left
      ansible.builtin.import_tasks: redis_ha_edits.yml
      vars:
        __rolling_action: put_back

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
