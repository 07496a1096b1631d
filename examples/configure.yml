# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Applies templates/redis.conf.j2 and redis_settings to the nodes, and sentinel_settings to the Sentinels.
# Hosts whose configuration has changed are restarted one at a time. Run it with --check --diff first.
---
- name: Write the nodes' files
  hosts: redis_nodes
  become: true
  any_errors_fatal: true
  tasks:
    - name: Review the new configuration
      ansible.builtin.import_tasks: tasks/review.yml

    - name: Find the master
      ansible.builtin.import_tasks: tasks/master.yml

    - name: Write the file, with the password and the current master
      ansible.builtin.template:
        src: installed.conf.j2
        dest: "{{ redis_conf }}"
        owner: "{{ redis_user }}"
        group: "{{ redis_group }}"
        mode: "0640"
      diff: false

- name: Restart the hosts that need it
  ansible.builtin.import_playbook: redis_ha.sentinel.rolling_maintenance
  vars:
    chore: configure
    rolling_hosts: redis_nodes
    rolling_maintenance_tasks: restart_if_needed
    rolling_resume: true

- name: Configure the Sentinels, and verify the result
  hosts: redis
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Configure the Sentinel
      ansible.builtin.include_tasks: tasks/sentinel.yml
      when: has_sentinel and sentinel_settings is truthy

    - name: Check the deployment
      ansible.builtin.import_role:
        name: redis_ha.sentinel.postcheck
