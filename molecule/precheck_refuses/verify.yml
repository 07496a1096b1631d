# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: See that the masters are where they were
  hosts: far:disk:unresolved:lost
  tasks:
    - name: Compare what redis-cli says with what our own module says
      ansible.builtin.import_tasks: ../shared/tasks/one_master.yml

    - name: It is where it was
      ansible.builtin.assert:
        that: seen_master == first_node_host ~ ':' ~ node_port
        quiet: true
