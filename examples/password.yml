# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Changes the password of the nodes' user `default`, without a restart. It takes two runs:
#   1. In the vault, move the current password to vault_old_redis_password, and set the new one.
#      After this run, both passwords work.
#   2. Give the new password to your applications, and empty vault_old_redis_password.
#      After this run, only the new one works.
---
- name: Change the password
  hosts: redis
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars:
    new_password: "{{ redis_ha_redis_password | string }}"
    is_second_run: "{{ old_redis_password | string | length == 0 }}"
  tasks:
    - name: Check that the password can be changed safely
      ansible.builtin.import_tasks: tasks/check_logins.yml

    - name: Add the new password on every node
      ansible.builtin.import_tasks: tasks/ask.yml
      vars:
        server: node
        writes: true
        commands:
          - ACL SETUSER default >{{ new_password }}
          - "{{ save_users_command }}"
      when: has_node

    - name: Make the replicas log in with it
      ansible.builtin.import_tasks: tasks/ask.yml
      vars:
        server: node
        writes: true
        commands:
          - CONFIG SET masterauth {{ new_password }}
          - CONFIG REWRITE
      when: has_node

    - name: Make the Sentinels log in with it
      ansible.builtin.import_tasks: tasks/ask.yml
      vars:
        server: sentinel
        writes: true
        commands:
          - SENTINEL SET {{ redis_ha_master_name }} auth-pass {{ new_password }}
      when: has_sentinel

    - name: Remove every other password
      ansible.builtin.import_tasks: tasks/ask.yml
      vars:
        server: node
        writes: true
        commands:
          - CONFIG SET requirepass {{ new_password }}
          - ACL SETUSER default resetpass >{{ new_password }}
          - CONFIG REWRITE
          - "{{ save_users_command }}"
      when: has_node and is_second_run

    - name: Verify the result
      when: not ansible_check_mode
      block:
        - name: Read the node's password hashes
          ansible.builtin.import_tasks: tasks/ask.yml
          vars:
            server: node
            commands:
              - ACL GETUSER default
          when: has_node

        - name: Check that the new password works, and after the second run no other
          ansible.builtin.assert:
            that:
              - new_password | hash('sha256') in hashes
              - hashes | length == 1 or not is_second_run
            quiet: true
          vars:
            hashes: "{{ answers[0] | regex_findall('[0-9a-f]{64}') }}"
          when: has_node

        - name: Check the deployment with the new password
          ansible.builtin.import_role:
            name: redis_ha.sentinel.postcheck
