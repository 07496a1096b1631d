# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Upgrades all packages, one host at a time, and reboots the hosts that need it.
# Replicas go first, so there is only one switchover.
---
- name: Find the hosts that have upgrades
  hosts: redis
  become: true
  any_errors_fatal: true
  vars:
    chore: patch
  tasks:
    - name: Look for upgrades
      ansible.builtin.include_tasks: tasks/packages/{{ redis_os_family }}.yml
      vars:
        install_upgrades: false

    - name: Start a Sentinel that is down
      ansible.builtin.service:
        name: "{{ service_names.sentinel }}"
        state: started
      when: has_sentinel

    - name: Check whether the node is running
      ansible.builtin.import_tasks: tasks/ask.yml
      vars:
        server: node
        may_be_down: true
        commands:
          - PING
      when: has_node

    - name: Repair a node that is down
      ansible.builtin.include_tasks: tasks/repair.yml
      when: has_node and is_down and not ansible_check_mode

    - name: Decide what the host needs
      ansible.builtin.set_fact:
        is_due: "{{ has_upgrades or needs_reboot }}"

    - name: Choose the hosts
      ansible.builtin.import_tasks: tasks/due.yml

# A host is taken down only while the master has another replica that is in sync.
- name: Patch these hosts one at a time
  ansible.builtin.import_playbook: redis_ha.sentinel.rolling_maintenance
  when: groups.due_patch is defined
  vars:
    chore: patch
    rolling_hosts: due_patch
    rolling_maintenance_tasks: tasks/upgrade.yml
    rolling_resume: true
    rolling_resume_with_new_hosts: true

- name: Check the deployment
  hosts: redis
  gather_facts: false
  roles:
    - redis_ha.sentinel.postcheck
