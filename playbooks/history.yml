# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Show past switchovers from a history file.
#
# The other playbooks write this file when you give them `history_file`. If `master_name` is set, even in the inventory,
# only that master's switchovers and maintenances are shown. It contacts no server, and does not accept `--limit`.
#
# ansible-playbook redis_ha.sentinel.history -e history_file=/var/log/redis-moves.jsonl
- name: Follow --limit
  hosts: "{{ query('redis_ha.sentinel.play_hosts', 'all') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  vars: &variables
    redis_ha_playbook: history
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
    failover_target: "{{ lookup('redis_ha.sentinel.variable', 'failover_target') }}" # -e target
    failover_expected_master: "{{ lookup('redis_ha.sentinel.variable', 'failover_expected_master') }}" # -e expected_master
    failover_avoid: "{{ lookup('redis_ha.sentinel.variable', 'failover_avoid') }}" # -e avoid
    failover_prefer: "{{ lookup('redis_ha.sentinel.variable', 'failover_prefer') }}" # -e prefer
    failover_accept_loss: "{{ lookup('redis_ha.sentinel.variable', 'failover_accept_loss') }}" # -e accept_loss
    failover_promotion: "{{ lookup('redis_ha.sentinel.variable', 'failover_promotion') }}" # -e promotion
    failover_catch_up_timeout: "{{ lookup('redis_ha.sentinel.variable', 'failover_catch_up_timeout') }}" # -e catch_up_timeout
    failover_not_after: "{{ lookup('redis_ha.sentinel.variable', 'failover_not_after') }}" # -e not_after
    failover_confirm: "{{ lookup('redis_ha.sentinel.variable', 'failover_confirm') }}" # -e confirm
    failover_history_file: "{{ lookup('redis_ha.sentinel.variable', 'failover_history_file') }}" # -e history_file
    failover_save_roles: "{{ lookup('redis_ha.sentinel.variable', 'failover_save_roles') }}" # -e save_roles
    # END generated
  tasks:
    - name: Read the inventory
      ansible.builtin.import_tasks: tasks/redis_ha_select.yml

- name: Show the history of moves
  hosts: "{{ query('redis_ha.sentinel.play_hosts') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  vars: *variables
  tasks:
    - name: Check the variables
      redis_ha.sentinel.guard:
        playbook: history

    - name: Show the history
      redis_ha.sentinel.say:
        lines: >-
          {{ lookup('redis_ha.sentinel.variable', 'failover_history_file')
             | redis_ha.sentinel.history_lines(lookup('redis_ha.sentinel.variable', 'redis_ha_master_name'), is_whole=ansible_verbosity > 0) }}
