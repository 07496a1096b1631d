# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: See that the master was moved once
  hosts: differing
  tasks:
    - name: Compare what redis-cli says with what our own module says
      ansible.builtin.import_tasks: ../shared/tasks/one_master.yml

    - name: It is the replica that can take over, unless the report says that Sentinel chose the other
      ansible.builtin.assert:
        that: seen_master == (nodes[1] if report is search('Sentinel promoted .* instead of ') else able_replica)
        quiet: true
      vars:
        report: "{{ lookup('ansible.builtin.file', query('ansible.builtin.fileglob', report_directory ~ '/*.md') | first) }}"
