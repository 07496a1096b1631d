# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Do the chores of a team
  hosts: examples[0]
  tasks:
    - name: Copy the examples, fill in the inventory, and run the plays
      ansible.builtin.raw: >-
        cd "$LAB_ROOT" && LAB_HOSTS={{ dict(groups.examples | zip(groups.examples | map('extract', hostvars, 'address'))) | to_json | quote }}
        {{ ansible_playbook_python }} -m pytest --tb=short --numprocesses=2 --dist=loadscope tests/over_ssh/test_example_site.py
      timeout: 3600
      changed_when: true
      delegate_to: localhost
      vars:
        ansible_connection: local
