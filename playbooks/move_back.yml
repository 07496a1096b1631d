# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Move masters back to where they were (failback).
#
# Name the nodes in `move_back_targets`, or give it the state file of a rolling maintenance. A master that is already in
# place is left alone.
#
# ansible-playbook redis_ha.sentinel.move_back -e sentinels=192.0.2.11:26379 -e move_back_state_file=~/.redis_ha_rolling.json
- name: Follow --limit
  hosts: "{{ query('redis_ha.sentinel.play_hosts', 'all') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  vars: &variables
    redis_ha_playbook: move_back
    __redis_ha_on_the_controller: true
    # BEGIN generated: playbook variables. Edit plugins/plugin_utils/_guard/catalog.py, and run make generate.
    redis_ha_master_name: "{{ lookup('redis_ha.sentinel.variable', 'redis_ha_master_name') }}" # -e master_name
    redis_ha_min_sentinels: "{{ lookup('redis_ha.sentinel.variable', 'redis_ha_min_sentinels') }}" # -e min_sentinels
    redis_ha_max_lag_bytes: "{{ lookup('redis_ha.sentinel.variable', 'redis_ha_max_lag_bytes') }}" # -e max_lag_bytes
    redis_ha_waivers: "{{ lookup('redis_ha.sentinel.variable', 'redis_ha_waivers') }}" # -e waivers
    redis_ha_rewrite_config: "{{ lookup('redis_ha.sentinel.variable', 'redis_ha_rewrite_config') }}" # -e rewrite_config
    redis_ha_disconnect_clients: "{{ lookup('redis_ha.sentinel.variable', 'redis_ha_disconnect_clients') }}" # -e disconnect_clients
    redis_ha_client_libraries: "{{ lookup('redis_ha.sentinel.variable', 'redis_ha_client_libraries') }}" # -e client_libraries
    redis_ha_sentinels: "{{ lookup('redis_ha.sentinel.variable', 'redis_ha_sentinels') }}" # -e sentinels
    redis_ha_sentinel_username: "{{ lookup('redis_ha.sentinel.variable', 'redis_ha_sentinel_username') }}" # -e sentinel_username
    redis_ha_sentinel_password: "{{ lookup('redis_ha.sentinel.variable', 'redis_ha_sentinel_password') }}" # -e sentinel_password
    redis_ha_redis_username: "{{ lookup('redis_ha.sentinel.variable', 'redis_ha_redis_username') }}" # -e redis_username
    redis_ha_redis_password: "{{ lookup('redis_ha.sentinel.variable', 'redis_ha_redis_password') }}" # -e redis_password
    redis_ha_tls: "{{ lookup('redis_ha.sentinel.variable', 'redis_ha_tls') }}" # -e tls
    redis_ha_sentinel_tls: "{{ lookup('redis_ha.sentinel.variable', 'redis_ha_sentinel_tls') }}" # -e sentinel_tls
    redis_ha_validate_certs: "{{ lookup('redis_ha.sentinel.variable', 'redis_ha_validate_certs') }}" # -e validate_certs
    redis_ha_tls_check_hostname: "{{ lookup('redis_ha.sentinel.variable', 'redis_ha_tls_check_hostname') }}" # -e tls_check_hostname
    redis_ha_ca_certs: "{{ lookup('redis_ha.sentinel.variable', 'redis_ha_ca_certs') }}" # -e ca_certs
    redis_ha_client_cert_file: "{{ lookup('redis_ha.sentinel.variable', 'redis_ha_client_cert_file') }}" # -e client_cert_file
    redis_ha_client_key_file: "{{ lookup('redis_ha.sentinel.variable', 'redis_ha_client_key_file') }}" # -e client_key_file
    redis_ha_connect_timeout: "{{ lookup('redis_ha.sentinel.variable', 'redis_ha_connect_timeout') }}" # -e connect_timeout
    redis_ha_address_map: "{{ lookup('redis_ha.sentinel.variable', 'redis_ha_address_map') }}" # -e address_map
    redis_ha_renamed_commands: "{{ lookup('redis_ha.sentinel.variable', 'redis_ha_renamed_commands') }}" # -e renamed_commands
    move_back_promotion: "{{ lookup('redis_ha.sentinel.variable', 'move_back_promotion') }}" # -e promotion
    move_back_catch_up_timeout: "{{ lookup('redis_ha.sentinel.variable', 'move_back_catch_up_timeout') }}" # -e catch_up_timeout
    move_back_not_after: "{{ lookup('redis_ha.sentinel.variable', 'move_back_not_after') }}" # -e not_after
    move_back_confirm: "{{ lookup('redis_ha.sentinel.variable', 'move_back_confirm') }}" # -e confirm
    move_back_history_file: "{{ lookup('redis_ha.sentinel.variable', 'move_back_history_file') }}" # -e history_file
    # END generated
  tasks:
    - name: Read the inventory
      ansible.builtin.import_tasks: tasks/redis_ha_select.yml

- name: Move every master back to where it was
  hosts: "{{ query('redis_ha.sentinel.play_hosts') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  vars: *variables
  vars_files: "{{ lookup('redis_ha.sentinel.play_vars') }}"
  tasks:
    - name: Move the masters back
      ansible.builtin.import_role:
        name: redis_ha.sentinel.move_back
        rolespec_validate: false # The first task checks the variables, and accepts a blank answer.
