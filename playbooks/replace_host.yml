# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# ansible-playbook redis_ha.sentinel.replace_host -e replace_host_old=192.0.2.21 -e replace_host_new=192.0.2.24 -e sentinels=192.0.2.22:26379
- name: Replace a host
  hosts: "{{ 'localhost' if 'localhost' in query('ansible.builtin.inventory_hostnames', ansible_limit | default('localhost')) else 'all' }}"
  gather_facts: false
  vars_files:
    - vars/options.yml
    - vars/replace_host.yml
  vars:
    redis_ha_playbook: replace_host
    __redis_ha_on_the_controller: true
    # A localhost of the inventory would use the system's Python, which may lack redis-py.
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Attach, compare, drain, detach, forget
      ansible.builtin.import_role:
        name: redis_ha.sentinel.replace_host
