# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# ansible-playbook redis_ha.sentinel.drain -e drain_hosts=192.0.2.21 -e sentinels=192.0.2.11:26379
- name: Move every master away from some hosts
  hosts: "{{ 'localhost' if 'localhost' in query('ansible.builtin.inventory_hostnames', ansible_limit | default('localhost')) else 'all' }}"
  gather_facts: false
  vars_files:
    - vars/options.yml
    - vars/drain.yml
  vars:
    redis_ha_playbook: drain
    __redis_ha_on_the_controller: true
    # A localhost of the inventory would use the system's Python, which may lack redis-py.
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Plan, move, check again
      ansible.builtin.import_role:
        name: redis_ha.sentinel.drain
