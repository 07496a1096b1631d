# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Show the masters, replicas and Sentinels, and their health.
#
# It covers every monitored master, or only `master_name`, and changes nothing. For monitoring, set `fail_on` so that a
# problem gives exit status 2.
#
# The result is exported as `redis_ha_status`, for the next job of an AWX workflow.
#
# ansible-playbook redis_ha.sentinel.status -e sentinels=192.0.2.11:26379
- name: Follow --limit
  hosts: "{{ query('redis_ha.sentinel.play_hosts', 'all') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  vars: &variables
    redis_ha_playbook: status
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
    redis_ha_fail_on: "{{ lookup('redis_ha.sentinel.variable', 'redis_ha_fail_on') }}" # -e fail_on
    # END generated
  tasks:
    - name: Read the inventory
      ansible.builtin.import_tasks: tasks/redis_ha_select.yml

- name: Show masters, replicas and Sentinels, and their health
  hosts: "{{ query('redis_ha.sentinel.play_hosts') }}"
  gather_facts: false
  become: false
  # Another strategy, which ansible.cfg may set, ignores run_once.
  strategy: ansible.builtin.linear
  vars: *variables
  vars_files: "{{ lookup('redis_ha.sentinel.play_vars') }}"
  tasks:
    - name: Check the variables
      redis_ha.sentinel.guard:
        playbook: status
        connection: true

    - name: Check every master
      block:
        - name: Query the Sentinels and the nodes
          redis_ha.sentinel.status_info:
            master_name: "{{ lookup('redis_ha.sentinel.variable', 'redis_ha_master_name') | default(omit, true) }}"
            min_sentinels: "{{ __status_min_sentinels if __status_min_sentinels | string != '0' else omit }}"
            max_lag_bytes: "{{ lookup('redis_ha.sentinel.variable', 'redis_ha_max_lag_bytes') }}"
            fail_on: "{{ lookup('redis_ha.sentinel.variable', 'redis_ha_fail_on') }}"
          vars:
            __status_min_sentinels: "{{ lookup('redis_ha.sentinel.variable', 'redis_ha_min_sentinels') }}"
          module_defaults:
            group/redis_ha.sentinel.all: "{{ lookup('redis_ha.sentinel.connection_options') }}"
          delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
          register: __status_found
          failed_when: false # The last task fails instead, when the result is exported.
      # A notification needs the cause also if no Sentinel answers.
      always:
        - name: Export the result
          ansible.builtin.set_stats:
            data:
              redis_ha_status: "{{ dict(ansible_play_hosts_all | zip(__status_of_each)) | redis_ha.sentinel.decide('status') }}"
            aggregate: false
          vars:
            __status_of_each: "{{ ansible_play_hosts_all | map('extract', hostvars) | map(attribute='__status_found', default={}) }}"
          run_once: true

    - name: Fail if there is no status, or it reaches fail_on
      redis_ha.sentinel.say:
        failure: "{{ __status_found.msg | default('no message was returned', true) }}"
        error: "{{ __status_found.error | default(omit) }}"
      when: __status_found.error is defined or __status_found.masters is not defined
