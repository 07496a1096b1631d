# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


---
- name: Check the variables
  redis_ha.sentinel.guard:
    role: replace_host
    playbook: "{{ redis_ha_playbook | default(false) }}"
  register: __replace_host_guard
  run_once: "{{ replace_host_run_once | redis_ha.sentinel.switch }}"

- name: Open the window
  ansible.builtin.import_tasks: ../../window/tasks/main.yml

- name: Replace a host
  module_defaults:
    group/redis_ha.sentinel.all: "{{ lookup('redis_ha.sentinel.connection_options') }}"
  run_once: "{{ replace_host_run_once | redis_ha.sentinel.switch }}"
  block:
    - name: Clear the results of an earlier run of this role
      ansible.builtin.set_fact:
        replace_host_plan: {}
        __replace_host_finished: {}
        __replace_host_attached: {}
        __replace_host_compared: {}
        __replace_host_drained: {}
        __replace_host_detached: {}
        __replace_host_forgotten: {}
        __replace_host_failure: {}

    - name: Refuse a file of tasks that is not there
      ansible.builtin.fail:
        msg: "replace_host_stop_sentinel_tasks: there is no file {{ __replace_host_options.stop_sentinel_tasks }}. Nothing was changed. Give its full path."
      when:
        - __replace_host_options.stop_sentinel_tasks | length > 0
        - __replace_host_hook | length == 0

    - name: Plan
      redis_ha.sentinel.replace_host_info:
        old_host: "{{ __replace_host_options.old }}"
        new_host: "{{ __replace_host_options.new }}"
        ports: "{{ __replace_host_options.ports }}"
        accept_loss: "{{ __replace_host_options.accept_loss }}"
        rewrite_config: "{{ __replace_host_options.rewrite_config }}"
        not_after: "{{ __replace_host_options.not_after | default(omit, true) }}"
      delegate_to: "{{ replace_host_delegate_to }}"
      become: false
      vars:
        ansible_python_interpreter: "{{ replace_host_python_interpreter }}"
      register: replace_host_plan

    - name: Show the plan
      redis_ha.sentinel.say:
        lines: "{{ __replace_host_outcome.plan }}"

    - name: Ask a person
      ansible.builtin.include_tasks: confirm.yml
      when:
        - __replace_host_options.confirm
        - not __replace_host_guard.check_mode
        - __replace_host_outcome.has_work

    - name: Attach, compare, drain, detach, forget
      ansible.builtin.include_tasks: steps.yml
      when:
        - not __replace_host_guard.check_mode
        - __replace_host_outcome.has_work
  rescue:
    - name: Keep why it has failed
      redis_ha.sentinel.keep:
        value: "{{ ansible_failed_result }}"
      register: __replace_host_failure
      changed_when: false
  always:
    - name: Export the result
      ansible.builtin.set_stats:
        data:
          redis_ha_replace_host: "{{ __replace_host_outcome.artifact }}"
        aggregate: false
        per_host: "{{ not replace_host_run_once | redis_ha.sentinel.switch }}"
      when: __replace_host_options.set_stats

    - name: Close the window
      ansible.builtin.import_tasks: ../../window/tasks/close.yml
      vars:
        __window: "{{ __replace_host_window | combine(__replace_host_outcome.window) }}"
