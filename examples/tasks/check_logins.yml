# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Stops password.yml before its first change if the new password would lock out a replica or a Sentinel.
# Sets `save_users_command` on the hosts that have a node.
---
- name: Refuse a password that Sentinel could not read back from its file
  ansible.builtin.assert:
    that:
      - new_password is match(printable_ascii)
      - new_password is not search(quote_or_backslash)
    fail_msg: The new password must be in ASCII, without blanks, quotes and backslashes. Nothing was changed.
    quiet: true
  vars:
    printable_ascii: '[!-~]+\Z'
    quote_or_backslash: '["''\\]'

- name: Refuse to change only some of the hosts
  ansible.builtin.fail:
    msg: All hosts need the same password, so run this play without --limit. Nothing was changed.
  when: groups.redis is not subset(ansible_play_hosts)

- name: Check how the Sentinel logs in to the nodes
  when: has_sentinel
  block:
    - name: Check that the Sentinel knows the master, and find its file
      ansible.builtin.import_tasks: ask.yml
      vars:
        server: sentinel
        commands:
          - SENTINEL MASTER {{ redis_ha_master_name }}
          - INFO server

    # No command shows this setting, but Sentinel always keeps its file up to date.
    - name: Read the Sentinel's auth-user
      ansible.builtin.command:
        argv:
          - awk
          - -v
          - master={{ redis_ha_master_name }}
          - $1 == "sentinel" && $2 == "auth-user" && $3 == master { print $4 }
          - "{{ answers | select('match', 'config_file:') | first | replace('config_file:', '') }}"
      register: auth_user
      check_mode: false
      changed_when: false

    - name: Refuse a Sentinel that has its own user
      ansible.builtin.fail:
        msg: >-
          The Sentinel on {{ inventory_hostname }} logs in to the nodes as {{ auth_user.stdout }}.
          This play would give it the password of the user default, and so lock it out.
          Change the password with ACL SETUSER on each node instead. Nothing was changed.
      when: auth_user.stdout not in ['', 'default']

- name: Check the node's users
  when: has_node
  block:
    - name: Read the node's login settings
      ansible.builtin.import_tasks: ask.yml
      vars:
        server: node
        commands:
          - CONFIG GET aclfile
          - CONFIG GET masteruser
          - ACL GETUSER default

    - name: Refuse a node that has no password yet, or its own user for replication
      ansible.builtin.assert:
        that:
          - answers[1] == '"masteruser",""'
          - answers[2] is not search('"nopass"')
        fail_msg: >-
          This play needs a password on the user default, and replicas that log in without a masteruser.
          Nothing was changed.
        quiet: true

    - name: Choose the command that saves the node's users
      ansible.builtin.set_fact:
        save_users_command: "{{ 'CONFIG REWRITE' if answers[0] == no_aclfile else 'ACL SAVE' }}"
      vars:
        no_aclfile: '"aclfile",""'
