# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# ansible-playbook redis_ha.sentinel.move_back -e sentinels=192.0.2.11:26379 -e move_back_state_file=~/.redis_ha_rolling.json
- name: Move every master back to where it was
  hosts: "{{ 'localhost' if 'localhost' in query('ansible.builtin.inventory_hostnames', ansible_limit | default('localhost')) else 'all' }}"
  gather_facts: false
  vars_files:
    - vars/options.yml
    - vars/move_back.yml
  vars:
    redis_ha_playbook: move_back
    __redis_ha_on_the_controller: true
  tasks:
    - name: Move back what is elsewhere
      ansible.builtin.import_role:
        name: redis_ha.sentinel.move_back
