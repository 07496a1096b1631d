# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Runs on every host of a batch that has reached a role. One host of each deployment then enters the role again, with
# the options of all.
- name: Compare the options of the hosts
  redis_ha.sentinel.keep:
    value: "{{ hostvars | redis_ha.sentinel.decide('batch', ansible_play_batch, __redis_ha_guard) }}"
  register: __window_batch
  run_once: true

- name: Find out which hosts belong to one deployment
  ansible.builtin.include_tasks: ../../window/tasks/redis_ha_identify.yml
  when: inventory_hostname in __window_batch.to_identify

- name: Act for a deployment
  ignore_errors: false
  ignore_unreachable: false
  any_errors_fatal: false
  block:
    - name: Act once for each deployment
      ansible.builtin.include_tasks: "{{ role_path }}/tasks/main.yml"
      vars:
        __redis_ha_joined: "{{ __window_batch.joined[inventory_hostname] }}"
      when: inventory_hostname in __window_batch.joined
  rescue:
    - name: Save the error for the other hosts
      redis_ha.sentinel.keep:
        value: {cause: "{{ ansible_failed_result }}", task: "{{ __window_batch.task }}"}
      register: __window_failure

# This must come first, while only the hooks have changed the variables of the other hosts.
- name: Give the hooks' facts to the hosts that have no value of their own
  ansible.builtin.set_fact:
    "{{ __window_places[__window_index][1] }}": "{{ __window_value }}"
  with_redis_ha.sentinel.handed_on: [values, for_some]
  loop_control:
    loop_var: __window_value
    index_var: __window_index
  vars:
    __window_places: "{{ query('redis_ha.sentinel.handed_on', 'names', 'for_some') }}"
  # Ansible evaluates it also without an item.
  delegate_to: "{{ __window_places[__window_index][0] if __window_index is defined else 'localhost' }}"
  delegate_facts: true
  become: false
  run_once: true
  no_log: true

- name: Give the results to every host
  ansible.builtin.set_fact:
    "{{ __window_names[__window_index] }}": "{{ __window_value }}"
  # Up to ansible-core 2.18, a templated number becomes a string unless it is a variable of its own.
  with_redis_ha.sentinel.handed_on: [values]
  loop_control:
    loop_var: __window_value
    index_var: __window_index
    label: "{{ __window_names[__window_index] }}"
  vars:
    __window_names: "{{ query('redis_ha.sentinel.handed_on', 'names') }}"
  run_once: "{{ __window_batch.is_once }}"
  # What a hook has registered may be secret.
  no_log: "{{ __redis_ha_guard.hides_results | default(false) or __window_batch.has_hooks }}"

- name: Fail on every host whose deployment has failed
  ansible.builtin.include_tasks: ../../window/tasks/redis_ha_{{ 'fail_batch' if __window_batch.stops_others else 'fail' }}.yml
  vars:
    __window_cause: "{{ hostvars | redis_ha.sentinel.decide('batch_failure', __window_batch, inventory_hostname, ansible_play_batch) }}"
  when: __window_cause | length > 0
