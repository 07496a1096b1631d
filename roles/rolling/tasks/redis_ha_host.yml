# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# What happens to one host, from top to bottom. With rolling_serial, a batch of hosts takes each step together.
# The first failure on any of them sends them all to "rescue", and no further host is begun. If the last of them
# becomes unreachable, Ansible runs no further task, and the summary is printed as it exits.
#
# The action rolling_steps talks to the servers. With "throttle", the first host of a batch does that, and the others get
# its result. With run_once, they would miss "rescue". Each task prints three lines, so a task takes all steps up to the
# next tasks of the user. vars/main.yml lists the steps.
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
    - name: "Check that the deployment can do without the host{{ '' if __rolling_has_before_tasks else ', and drain it' }}"
      redis_ha.sentinel.rolling_steps:
        steps:
          - "{{ __rolling_steps_to_finish if inventory_hostname in __rolling_plan.interrupted else [] }}"
          - "{{ __rolling_steps_to_check }}"
          - "{{ [] if __rolling_has_before_tasks else __rolling_steps_to_drain }}"
      throttle: 1
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      register: __rolling_visit

    # The restart, the reboot, the upgrade, or your own tasks. redis_ha_before.yml runs your first tasks and the drain
    # before them.
    - name: Go on to the maintenance
      ansible.builtin.include_tasks: "{{ __rolling_maintenance_file if 'drain' in __rolling_visit.ran | default(['drain']) else 'redis_ha_before.yml' }}"
      vars:
        __rolling_stage: maintenance

    - name: Wait until every server is back, and run the post-check
      redis_ha.sentinel.rolling_steps:
        steps:
          - [verify]
          - "{{ [] if __rolling_has_after_tasks else __rolling_steps_to_release }}"
      throttle: 1
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      register: __rolling_visit

    - name: Go on to any late server, and to rolling_after_tasks
      ansible.builtin.include_tasks: redis_ha_after.yml
      when: "'release' not in __rolling_visit.ran"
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
