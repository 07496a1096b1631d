# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: See that the master was moved once
  hosts: differing
  tasks:
    - name: Compare what redis-cli says with what our own module says
      ansible.builtin.import_tasks: ../shared/tasks/one_master.yml

    - name: It is no longer the first node
      ansible.builtin.assert:
        that: seen_master != nodes[0]
        quiet: true
