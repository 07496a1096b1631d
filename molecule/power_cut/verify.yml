# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Every host has the newest data, and follows the node that had them
  hosts: power
  tasks:
    - name: Wait until this node has every key that was saved
      ansible.builtin.raw: timeout 60 sh -c 'until [ "$(redis-cli DBSIZE)" = 300 ] && redis-cli ROLE | grep -Eqx "master|connected"; do sleep 0.2; done'
      changed_when: false

    - name: Check the roles and the Sentinels
      ansible.builtin.import_tasks: ../shared/tasks/seen_by_redis_cli.yml
      vars:
        seen_master: "{{ hostvars['power-3'].address }}:{{ node_port }}"
