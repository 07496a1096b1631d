# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Brings back a node that is down, as a replica. Its file may still say that it is the master.
---
- name: Find the master
  ansible.builtin.import_tasks: master.yml

- name: Make the node follow it
  ansible.builtin.lineinfile:
    path: "{{ redis_conf }}"
    regexp: ^(replicaof|slaveof)\s
    line: replicaof {{ present_master }}
  diff: false

# The node may need a fixed package to start.
- name: Upgrade the packages
  ansible.builtin.include_tasks:
    file: packages/{{ redis_os_family }}.yml
    apply:
      throttle: 1 # An upgrade may restart the host's Sentinel.
  vars:
    install_upgrades: true

- name: Start the node
  ansible.builtin.import_tasks: restart_node.yml

- name: Wait until it is in sync
  ansible.builtin.include_role:
    name: redis_ha.sentinel.postcheck
