# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# ansible-playbook redis_ha.sentinel.history -e history_file=/var/log/redis-moves.jsonl
- name: Show the history of moves
  hosts: "{{ 'localhost' if 'localhost' in query('ansible.builtin.inventory_hostnames', ansible_limit | default('localhost')) else 'all' }}"
  gather_facts: false
  vars_files:
    - vars/options.yml
    - vars/failover.yml
  vars:
    redis_ha_playbook: history
    __redis_ha_on_the_controller: true
  tasks:
    - name: Refuse unknown variables
      redis_ha.sentinel.guard:
        playbook: history

    - name: Show it
      ansible.builtin.debug:
        msg: "{{ failover_history_file | redis_ha.sentinel.history_text | redis_ha.sentinel.history_lines(redis_ha_master_name) }}"
