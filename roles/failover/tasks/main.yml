# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The role's tasks are in redis_ha_run.yml. roles/window/README.md explains how this file gets there.
- name: Enter the role
  run_once: false
  delegate_facts: false
  block:
    - name: Check the variables
      redis_ha.sentinel.guard: {role: failover, enters: true}
      register: __failover_guard
      ignore_errors: false

    # The guard names the next file, usually redis_ha_run.yml. It has not run if --start-at-task begins here. In that
    # case this file is included once more, which runs the guard, so the recursion ends there.
    - name: Move the master
      ansible.builtin.include_tasks: "{{ __failover_guard.next_tasks | default('main.yml') }}"
      vars:
        __redis_ha_guard: "{{ __failover_guard }}"
      register: failover_result # For a play that skips the role.
