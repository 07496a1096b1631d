# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Move every master off one or more hosts.
#
# It shows the plan, switches over each master on those hosts, and writes a report. It fails if a master is left there.
# Add `--check` to see only the plan.
#
# ansible-playbook redis_ha.sentinel.drain -e drain_hosts=192.0.2.21 -e sentinels=192.0.2.11:26379
- name: Follow --limit
  hosts: "{{ query('redis_ha.sentinel.play_hosts', 'all') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  vars: &variables
    redis_ha_playbook: drain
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
    drain_avoid: "{{ lookup('redis_ha.sentinel.variable', 'drain_avoid') }}" # -e avoid
    drain_prefer: "{{ lookup('redis_ha.sentinel.variable', 'drain_prefer') }}" # -e prefer
    drain_accept_loss: "{{ lookup('redis_ha.sentinel.variable', 'drain_accept_loss') }}" # -e accept_loss
    drain_promotion: "{{ lookup('redis_ha.sentinel.variable', 'drain_promotion') }}" # -e promotion
    drain_catch_up_timeout: "{{ lookup('redis_ha.sentinel.variable', 'drain_catch_up_timeout') }}" # -e catch_up_timeout
    drain_not_after: "{{ lookup('redis_ha.sentinel.variable', 'drain_not_after') }}" # -e not_after
    drain_confirm: "{{ lookup('redis_ha.sentinel.variable', 'drain_confirm') }}" # -e confirm
    drain_history_file: "{{ lookup('redis_ha.sentinel.variable', 'drain_history_file') }}" # -e history_file
    # END generated
  tasks:
    - name: Read the inventory
      ansible.builtin.import_tasks: tasks/redis_ha_select.yml

- name: Move every master away from some hosts
  hosts: "{{ query('redis_ha.sentinel.play_hosts') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  vars: *variables
  vars_files: "{{ lookup('redis_ha.sentinel.play_vars') }}"
  tasks:
    - name: Drain the hosts
      ansible.builtin.import_role:
        name: redis_ha.sentinel.drain
        rolespec_validate: false # The first task checks the variables, and accepts a blank answer.
