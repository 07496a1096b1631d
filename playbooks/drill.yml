# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# ansible-playbook redis_ha.sentinel.drill -e master_name=mymaster -e sentinels=192.0.2.11:26379 -e expected_master=192.0.2.21:6379 -e drill=true
- name: Prove the automatic failover of a deployment that may be disrupted
  hosts: "{{ 'localhost' if 'localhost' in query('ansible.builtin.inventory_hostnames', ansible_limit | default('localhost')) else 'all' }}"
  gather_facts: false
  vars_files:
    - vars/options.yml
    - vars/drill.yml
  vars:
    redis_ha_playbook: drill
    __redis_ha_on_the_controller: true
  tasks:
    - name: Stop the master, see Sentinel move it, give everything back
      ansible.builtin.import_role:
        name: redis_ha.sentinel.drill
