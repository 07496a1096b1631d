# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Open the maintenance window
  ansible.builtin.import_role:
    name: redis_ha.sentinel.window

- name: Reset the results
  ansible.builtin.set_fact:
    move_back_result: {}
    __move_back_topology: {}
    __move_back_failure: {}

- name: Move every master back
  module_defaults:
    group/redis_ha.sentinel.all: "{{ lookup('redis_ha.sentinel.connection_options') }}"
  ignore_errors: false
  ignore_unreachable: false
  block:
    - name: Make the plan
      ansible.builtin.import_tasks: redis_ha_plan.yml

    - name: Show the plan
      redis_ha.sentinel.say:
        lines: "{{ __move_back_way.lines }}"

    - name: Get the plan approved
      ansible.builtin.include_role:
        name: redis_ha.sentinel.window
        tasks_from: approve
      vars:
        __window: "{{ __move_back_run }}"
        __window_has_work: "{{ __move_back_way.planned | length > 0 }}"
        __window_plans_again: true
      when: __move_back_guard.approval.is_needed

    - name: Record the planned moves
      redis_ha.sentinel.record_moves:
        window: "{{ __move_back_run }}"
        planned: "{{ __move_back_way.planned }}"

    - name: Move the masters
      redis_ha.sentinel.drain:
        hosts: ["{{ item.host }}"]
        master_names: "{{ item.targets.keys() | list }}"
        targets: "{{ item.targets }}"
        max_parallel: "{{ __move_back_options.max_parallel }}"
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      vars:
        __redis_ha_move_options: "{{ __move_back_guard.move }}"
        __redis_ha_failback_waivers: "{{ __move_back_way.waivers }}"
      register: move_back_result
      # Ansible would print the whole result of a failed drain. The role tells its cause once, at the end.
      failed_when: move_back_result is failed and not move_back_result.error | default(none)
      loop: "{{ __move_back_way.drains }}"
      loop_control:
        label: "{{ item.host }}"

    - name: Fail if a move has failed
      redis_ha.sentinel.say:
        failure: "{{ __move_back_drained.msg }}"
        defer_remedy: true
      when: __move_back_drained is failed

    - name: Move the masters that stay on their hosts
      ansible.builtin.include_tasks: within_hosts.yml
      when: __move_back_way.within_hosts | length > 0
  rescue:
    - name: Save which moves have failed
      ansible.builtin.set_fact:
        move_back_result: "{{ __move_back_drained }}"
      no_log: "{{ __redis_ha_guard.hides_results | default(false) }}"

    - name: Save the error
      redis_ha.sentinel.keep:
        value: >-
          {{ move_back_result if move_back_result is failed
             else __move_back_refusal if (ansible_failed_result | redis_ha.sentinel.decide('deferral')).is_deferred else ansible_failed_result }}
      register: __move_back_failure

- name: Close the maintenance window
  ansible.builtin.import_role:
    name: redis_ha.sentinel.window
    tasks_from: close
  vars:
    __window: "{{ __move_back_run | combine(__move_back_window) }}"
