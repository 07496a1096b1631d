# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: See that each master was moved
  hosts: all:!localhost
  tasks:
    - name: Compare what redis-cli says with what our own module says
      ansible.builtin.import_tasks: ../shared/tasks/one_master.yml

    - name: It is not where it began
      ansible.builtin.assert:
        that: seen_master != nodes[1 if deployment == 'on_all' else 0]
        quiet: true

    - name: Knock without a password
      ansible.builtin.raw: for port in {{ node_port }} {{ sentinel_port }}; do redis-cli -p $port PING; done
      register: knocked
      changed_when: false
      failed_when: knocked.stdout_lines | select | map('split') | map('first') | list != [node_password, sentinel_password] | map('ternary', 'NOAUTH', 'PONG')
