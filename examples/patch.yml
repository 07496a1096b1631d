# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Upgrades the packages of the hosts that have upgrades, in turn. Replicas go first, so the master moves once.
---
- name: Find the hosts that have upgrades
  hosts: redis
  become: true
  any_errors_fatal: true
  vars: {chore: patch}
  tasks:
    - name: Refresh the package lists
      ansible.builtin.apt:
        update_cache: true
      changed_when: false

    - name: Start a Sentinel that is down
      ansible.builtin.service:
        name: "{{ service_names.sentinel }}"
        state: started
      when: "'sentinel' in servers"

    - name: See whether the node runs
      ansible.builtin.import_tasks: tasks/ask.yml
      vars: {server: node, commands: [PING], may_be_down: true}
      when: "'node' in servers"

    - name: Repair a node that is down
      ansible.builtin.include_tasks: tasks/repair.yml
      when: "'node' in servers and is_down and not ansible_check_mode"

    - name: Look for upgrades
      ansible.builtin.apt:
        upgrade: safe
      check_mode: true
      register: upgrades

    - name: See whether an earlier upgrade needs a reboot
      ansible.builtin.stat:
        path: /run/reboot-required
      register: reboot_required

    - name: Note what the host needs
      ansible.builtin.set_fact:
        is_due: "{{ upgrades is changed or reboot_required.stat.exists }}"

    - name: Choose the hosts
      ansible.builtin.import_tasks: tasks/due.yml

# It takes no host down if the master would be left without a replica in sync.
- name: Patch these hosts in turn
  ansible.builtin.import_playbook: redis_ha.sentinel.rolling_maintenance
  when: groups.due_patch is defined
  vars:
    chore: patch
    rolling_hosts: due_patch
    rolling_maintenance_tasks: tasks/upgrade.yml
    rolling_resume: true
    rolling_resume_with_new_hosts: true

- name: Check what runs
  hosts: redis
  gather_facts: false
  roles:
    - redis_ha.sentinel.postcheck
