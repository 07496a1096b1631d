# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Checks that redis-cli, which knows nothing of the collection, sees the same master on every host as the collection's module. Afterwards
# `seen_master` is its address.
---
- name: Find the master that our own module names
  redis_ha.sentinel.topology_info:
    sentinels: "{{ sentinels }}"
    master_name: "{{ master_name }}"
  args: "{{ access }}"
  delegate_to: localhost
  register: topology
  when: inventory_hostname == first_host
  vars:
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"

- name: Compare it with what redis-cli says
  ansible.builtin.import_tasks: seen_by_redis_cli.yml
