# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Uses only redis-cli, so that the collection does not judge its own work.
---
- name: Verify that redis-2 has taken over
  hosts: redis
  gather_facts: false
  any_errors_fatal: true
  vars:
    master_address: "{{ hostvars['redis-2'].ansible_host }}"
  tasks:
    - name: Ask the node for its role
      ansible.builtin.command: "{{ redis_cli }} ROLE"
      register: node
      changed_when: false

    - name: Verify that redis-2 is the master, and that the others replicate from it
      ansible.builtin.assert:
        that: node.stdout_lines[:expected | length] == expected
        fail_msg: Expected {{ expected | join(' ') }}, but ROLE says {{ node.stdout_lines | join(' ') }}
        quiet: true
      vars:
        expected: "{{ ['master'] if inventory_hostname == 'redis-2' else ['slave', master_address, '6379', 'connected'] }}"

    - name: Verify that each Sentinel sends clients to redis-2
      ansible.builtin.command: "{{ redis_cli }} -p 26379 SENTINEL GET-MASTER-ADDR-BY-NAME {{ redis_ha_master_name }}"
      register: sentinel
      changed_when: false
      failed_when: sentinel.stdout_lines != [master_address, '6379']

    - name: Verify that the data has survived
      ansible.builtin.command: "{{ redis_cli }} GET written"
      register: key
      changed_when: false
      failed_when: key.stdout != 'before-the-switchover'

    - name: Verify that the new master accepts a write, and that both replicas receive it
      ansible.builtin.command:
        cmd: docker exec --interactive {{ container }} redis-cli
        stdin: |-
          SET verified yes
          WAIT 2 30000
      register: write
      changed_when: true
      failed_when: write.stdout_lines != ['OK', '2']
      when: inventory_hostname == 'redis-2'
