# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# ansible-playbook redis_ha.sentinel.failover -e master_name=mymaster -e sentinels=192.0.2.11:26379
- name: Move a master in a maintenance window
  hosts: "{{ 'localhost' if 'localhost' in query('ansible.builtin.inventory_hostnames', ansible_limit | default('localhost')) else 'all' }}"
  gather_facts: false
  vars_files:
    - vars/options.yml
    - vars/failover.yml
  vars:
    redis_ha_playbook: failover
    __redis_ha_on_the_controller: true
    # A localhost of the inventory would use the system's Python, which may lack redis-py.
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Check, move, check, report
      ansible.builtin.import_role:
        name: redis_ha.sentinel.failover
