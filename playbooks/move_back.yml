# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# ansible-playbook redis_ha.sentinel.move_back -e sentinels=192.0.2.11:26379 -e move_back_state_file=~/.redis_ha_rolling.json
- name: Move every master back to where it was
  hosts: localhost
  gather_facts: false
  vars_files:
    - vars/options.yml
  vars:
    redis_ha_playbook: move_back
  tasks:
    - name: Move back what is elsewhere
      ansible.builtin.import_role:
        name: redis_ha.sentinel.move_back
