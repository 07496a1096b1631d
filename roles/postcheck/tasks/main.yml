# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The role's tasks are in redis_ha_run.yml. roles/window/README.md explains how this file gets there.
- name: Enter the role
  run_once: false
  delegate_facts: false
  block:
    - name: Check the variables
      redis_ha.sentinel.guard: {role: postcheck, enters: true}
      register: __postcheck_guard
      ignore_errors: false

    # Unlike set_fact, register defines the variable even if the play skips the role.
    - name: Reset the result of the wait
      redis_ha.sentinel.keep: {value: {}}
      register: postcheck_wait

    - name: Reset the result of the test write
      redis_ha.sentinel.keep: {value: {}}
      register: postcheck_marker_result

    # The guard names the next file, usually redis_ha_run.yml. It has not run if --start-at-task begins here. In that
    # case this file is included once more, which runs the guard, so the recursion ends there.
    - name: Run the post-check
      ansible.builtin.include_tasks: "{{ __postcheck_guard.next_tasks | default('main.yml') }}"
      vars:
        __redis_ha_guard: "{{ __postcheck_guard }}"
      register: postcheck_result # For a play that skips the role.
