# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: See that production is as it was
  hosts: prod
  tasks:
    - name: Compare what redis-cli says with the first master
      ansible.builtin.import_tasks: ../shared/tasks/seen_by_redis_cli.yml
      vars:
        seen_master: "{{ first_node_host }}:{{ node_port }}"

    - name: There was no failover
      ansible.builtin.import_tasks: ../shared/tasks/failovers_counted.yml
      vars:
        failovers: 0
