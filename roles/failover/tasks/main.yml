# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Check the variables, and show the request
  redis_ha.sentinel.guard:
    role: failover
    playbook: "{{ redis_ha_playbook | default(false) }}"
  register: __failover_guard
  run_once: "{{ failover_run_once | redis_ha.sentinel.switch }}"

- name: Open the window
  ansible.builtin.import_tasks: ../../window/tasks/main.yml

- name: Clear the results of an earlier run of this role
  ansible.builtin.set_fact:
    failover_plan: {}
    failover_result: {}
    __failover_look: {}
    __failover_move: {}
    __failover_first: {}
    __failover_look_now: {}
    __failover_place: {}
    __failover_finish: {}
    __failover_look_after: {}
    __failover_unwritten: ""

- name: Move a master in a maintenance window
  module_defaults:
    group/redis_ha.sentinel.all: "{{ lookup('redis_ha.sentinel.connection_options') }}"
  run_once: "{{ failover_run_once | redis_ha.sentinel.switch }}"
  block:
    - name: Prepare
      ansible.builtin.include_tasks: "{{ __failover_stage }}.yml"
      loop: "{{ __failover_course.before }}"
      loop_control:
        loop_var: __failover_stage

    # A file that Ansible cannot read ends the whole run at once. After the move, nobody would learn what came of it.
    - name: Read the operator's own tasks, and run none of them
      ansible.builtin.include_tasks:
        file: "{{ item }}"
        apply:
          # Ansible then drops the tasks before it looks at anything in them, unless they have the tag "always".
          tags: [never]
          when: false
      loop: "{{ [__failover_options.after_tasks, __failover_options.failure_tasks] | select | unique }}"

    - name: Move
      ansible.builtin.import_tasks: module.yml

    - name: Check the result
      ansible.builtin.include_tasks: "{{ __failover_stage }}.yml"
      loop: "{{ __failover_course.after }}"
      loop_control:
        loop_var: __failover_stage

    - name: Work out the result
      redis_ha.sentinel.keep:
        value: "{{ __failover_course.result }}"
      register: failover_result
  rescue:
    - name: Work out what has failed
      ansible.builtin.import_tasks: failed.yml
  always:
    - name: Close
      ansible.builtin.import_tasks: close.yml
