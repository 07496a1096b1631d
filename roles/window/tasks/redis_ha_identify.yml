# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Query the Sentinels and the nodes
  redis_ha.sentinel.topology_info:
    master_name: "{{ __redis_ha_guard.options.master_name | default(omit, true) }}"
  module_defaults:
    group/redis_ha.sentinel.all: "{{ lookup('redis_ha.sentinel.connection_options') }}"
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  register: __window_topology
  failed_when: false # Another host may know the deployment of this one.

- name: Compare the servers of the hosts
  redis_ha.sentinel.keep:
    value: "{{ hostvars | redis_ha.sentinel.decide('batch', ansible_play_batch, __redis_ha_guard, true) }}"
  register: __window_batch
  run_once: true
