# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Restart, reboot or upgrade all hosts, one after the other.
#
# For each host, it moves the masters away, runs the maintenance, and waits until the servers are in sync again. It
# stops at the first failure; run it again to resume.
#
# `--limit` selects the deployment, and hosts outside the limit are refused. To maintain only some hosts of a
# deployment, set `rolling_hosts`. `restart_if_needed` skips those of `rolling_hosts` that the limit leaves out.
#
# ansible-playbook redis_ha.sentinel.rolling_maintenance -i inventory -e sentinels=192.0.2.11:26379 -e rolling_maintenance_tasks=restart
- name: Follow --limit
  hosts: "{{ query('redis_ha.sentinel.play_hosts', 'all') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  vars: &variables
    redis_ha_playbook: rolling_maintenance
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
    rolling_promotion: "{{ lookup('redis_ha.sentinel.variable', 'rolling_promotion') }}" # -e promotion
    rolling_catch_up_timeout: "{{ lookup('redis_ha.sentinel.variable', 'rolling_catch_up_timeout') }}" # -e catch_up_timeout
    rolling_not_after: "{{ lookup('redis_ha.sentinel.variable', 'rolling_not_after') }}" # -e not_after
    rolling_confirm: "{{ lookup('redis_ha.sentinel.variable', 'rolling_confirm') }}" # -e confirm
    rolling_history_file: "{{ lookup('redis_ha.sentinel.variable', 'rolling_history_file') }}" # -e history_file
    # END generated
  tasks:
    - name: Read the inventory
      ansible.builtin.import_tasks: tasks/redis_ha_select.yml

- name: Find the hosts to maintain
  hosts: "{{ query('redis_ha.sentinel.play_hosts') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  vars: *variables
  vars_files: "{{ lookup('redis_ha.sentinel.play_vars') }}"
  tasks:
    - name: Ask the servers
      ansible.builtin.import_role:
        name: redis_ha.sentinel.rolling
        rolespec_validate: false # The first task checks the variables, and accepts a blank answer.
      vars:
        __redis_ha_on_the_controller: true

- name: Look at every host
  hosts: "{{ query('redis_ha.sentinel.play_hosts', 'found') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  vars: *variables
  vars_files: "{{ lookup('redis_ha.sentinel.play_vars') }}"
  tasks:
    - name: Look at the host
      ansible.builtin.import_role:
        name: redis_ha.sentinel.rolling
        tasks_from: redis_ha_look

- name: Plan the order of the hosts
  hosts: "{{ query('redis_ha.sentinel.play_hosts') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  vars: *variables
  vars_files: "{{ lookup('redis_ha.sentinel.play_vars') }}"
  tasks:
    - name: Plan the rolling maintenance
      ansible.builtin.import_role:
        name: redis_ha.sentinel.rolling
        tasks_from: redis_ha_plan
      vars:
        __redis_ha_on_the_controller: true

- name: Maintain each host in turn
  hosts: "{{ query('redis_ha.sentinel.play_hosts', 'hosts') }}"
  gather_facts: false
  # Another strategy, which ansible.cfg may set, ignores run_once and max_fail_percentage.
  strategy: ansible.builtin.linear
  order: inventory
  serial: "{{ query('redis_ha.sentinel.play_hosts', 'serial') }}"
  max_fail_percentage: 0
  vars: *variables
  vars_files: "{{ lookup('redis_ha.sentinel.play_vars') }}"
  tasks:
    - name: Drain and maintain the host
      ansible.builtin.import_role:
        name: redis_ha.sentinel.rolling
        tasks_from: redis_ha_host
      vars:
        # All Sentinels, because the one that the operator named may be on a host that is away.
        __redis_ha_all_sentinels: "{{ __rolling_plan.sentinels }}"
        redis_ha_sentinels: "{{ __redis_ha_all_sentinels }}"

- name: Finish the maintenance
  hosts: "{{ query('redis_ha.sentinel.play_hosts') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  vars: *variables
  vars_files: "{{ lookup('redis_ha.sentinel.play_vars') }}"
  tasks:
    - name: Move the masters back, and show the result
      ansible.builtin.import_role:
        name: redis_ha.sentinel.rolling
        tasks_from: redis_ha_end
