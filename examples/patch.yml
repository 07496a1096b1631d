# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Upgrades all packages, one host at a time, and then reboots the hosts that need it.
# Replicas go first, so each of the two rounds needs at most one switchover.
---
- name: Bring back the servers that are down
  hosts: redis
  become: true
  any_errors_fatal: true
  tasks:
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

# A host is taken down only while the master has another replica that is in sync.
- name: Upgrade the hosts that have upgrades
  ansible.builtin.import_playbook: redis_ha.sentinel.rolling_maintenance
  vars:
    chore: upgrade
    rolling_hosts: redis
    rolling_maintenance_tasks: upgrade
    rolling_packages: ["*"]
    rolling_resume: true
    rolling_resume_with_new_hosts: true

- name: Find the hosts that need a reboot
  hosts: redis
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars:
    chore: reboot
  tasks:
    - name: Ask the host
      ansible.builtin.include_tasks: tasks/needs_reboot/{{ redis_os_family }}.yml

    - name: Choose the hosts
      ansible.builtin.import_tasks: tasks/due.yml

- name: Reboot these hosts
  ansible.builtin.import_playbook: redis_ha.sentinel.rolling_maintenance
  when: groups.due_reboot is defined
  vars:
    chore: reboot
    rolling_hosts: due_reboot
    rolling_maintenance_tasks: reboot
    rolling_resume: true
    rolling_resume_with_new_hosts: true

- name: Check the deployment
  hosts: redis
  gather_facts: false
  roles:
    - redis_ha.sentinel.postcheck
