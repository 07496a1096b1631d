# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Test Sentinel's automatic failover by stopping the master.
#
# It measures how long Sentinel takes, starts the old master again, and fails back. **This causes a real outage:**
# writes fail for several seconds, and some may be lost. Ansible must be able to run commands on the master's host.
#
# ansible-playbook redis_ha.sentinel.drill -i inventory -e master_name=mymaster -e sentinels=192.0.2.11:26379 -e expected_master=192.0.2.21:6379 -e drill=true
- name: Follow --limit
  hosts: "{{ query('redis_ha.sentinel.play_hosts', 'all') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  vars: &variables
    redis_ha_playbook: drill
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
    drill_expected_master: "{{ lookup('redis_ha.sentinel.variable', 'drill_expected_master') }}" # -e expected_master
    drill_promotion: "{{ lookup('redis_ha.sentinel.variable', 'drill_promotion') }}" # -e promotion
    drill_catch_up_timeout: "{{ lookup('redis_ha.sentinel.variable', 'drill_catch_up_timeout') }}" # -e catch_up_timeout
    drill_not_after: "{{ lookup('redis_ha.sentinel.variable', 'drill_not_after') }}" # -e not_after
    drill_confirm: "{{ lookup('redis_ha.sentinel.variable', 'drill_confirm') }}" # -e confirm
    drill_history_file: "{{ lookup('redis_ha.sentinel.variable', 'drill_history_file') }}" # -e history_file
    drill_allowed: "{{ lookup('redis_ha.sentinel.variable', 'drill_allowed') }}" # -e drill
    # END generated
  tasks:
    - name: Read the inventory
      ansible.builtin.import_tasks: tasks/redis_ha_select.yml

- name: Test the automatic failover of a deployment that may be disrupted
  hosts: "{{ query('redis_ha.sentinel.play_hosts') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  vars: *variables
  vars_files: "{{ lookup('redis_ha.sentinel.play_vars') }}"
  tasks:
    - name: Run the drill
      ansible.builtin.import_role:
        name: redis_ha.sentinel.drill
        rolespec_validate: false # The first task checks the variables, and accepts a blank answer.
