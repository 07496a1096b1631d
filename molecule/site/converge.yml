# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Work at the site
  hosts: stg[0]
  tasks:
    - name: Run the playbooks over SSH, and paste what they print
      ansible.builtin.raw: >-
        cd "$LAB_ROOT" && LAB_HOSTS={{ dict(groups.site | zip(outer | zip(inner))) | to_json | quote }}
        {{ ansible_playbook_python }} -m pytest --tb=short --numprocesses=0 tests/over_ssh/test_playbooks_over_ssh.py
      timeout: 3600
      changed_when: true
      delegate_to: localhost
      vars:
        ansible_connection: local
        outer: "{{ groups.site | map('extract', hostvars, 'address') }}"
        inner: "{{ groups.site | map('extract', hostvars, 'inner_address') }}"
