# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Check the variables
  redis_ha.sentinel.guard:
    role: move_back
    playbook: "{{ redis_ha_playbook | default(false) }}"
  register: __move_back_guard

- name: Open the window
  ansible.builtin.import_tasks: ../../window/tasks/main.yml

- name: Begin with nothing that an earlier run of this role has left
  ansible.builtin.set_fact:
    move_back_result: {}
    __move_back_failure: {}

- name: Move every master back
  module_defaults:
    group/redis_ha.sentinel.all: "{{ lookup('redis_ha.sentinel.connection_options') }}"
  run_once: true
  vars:
    ansible_python_interpreter: "{{ move_back_python_interpreter }}"
  block:
    - name: Ask every Sentinel and every node
      redis_ha.sentinel.topology_info:
      delegate_to: "{{ move_back_delegate_to }}"
      become: false
      register: __move_back_topology

    - name: Refuse what cannot be done
      ansible.builtin.fail:
        msg: "{{ __move_back_way.refusal }}"
      when: __move_back_way.refusal | length > 0

    - name: Say who goes where
      redis_ha.sentinel.say:
        lines: "{{ __move_back_way.lines }}"

    - name: Ask a person
      ansible.builtin.include_tasks: confirm.yml
      when:
        - __move_back_options.confirm
        - not __move_back_guard.check_mode
        - __move_back_way.drains | length > 0

    - name: Move them
      redis_ha.sentinel.drain:
        hosts: ["{{ item.host }}"]
        master_names: "{{ item.targets.keys() | list }}"
        targets: "{{ item.targets }}"
        not_after: "{{ __move_back_options.not_after | default(omit, true) }}"
        max_parallel: "{{ __move_back_options.max_parallel }}"
        waivers: "{{ __move_back_options.waivers }}"
        rewrite_config: "{{ __move_back_options.rewrite_config }}"
        min_sentinels: "{{ __move_back_options.min_sentinels | default(omit, true) }}"
        max_lag_bytes: "{{ __move_back_options.max_lag_bytes }}"
      delegate_to: "{{ move_back_delegate_to }}"
      become: false
      register: move_back_result
      loop: "{{ __move_back_way.drains }}"
      loop_control:
        label: "{{ item.host }}"
  rescue:
    - name: Keep why it has failed
      redis_ha.sentinel.keep:
        value: "{{ ansible_failed_result }}"
      register: __move_back_failure
  always:
    - name: Export the result
      ansible.builtin.set_stats:
        data:
          redis_ha_move_back: "{{ move_back_result }}"
        aggregate: false
      when: __move_back_options.set_stats

    - name: Close the window
      ansible.builtin.import_tasks: ../../window/tasks/close.yml
      vars:
        __window: "{{ __move_back_window }}"
