# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: See that the masters were moved
  hosts: all
  tasks:
    - name: Compare what redis-cli says with what our own module says
      ansible.builtin.import_tasks: ../shared/tasks/one_master.yml

    - name: There were two failovers
      ansible.builtin.import_tasks: ../shared/tasks/failovers_counted.yml
      vars:
        failovers: 2
