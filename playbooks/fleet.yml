# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Check, switch over or drain many deployments, and write one report.
#
# Each host in the inventory group `deployments` represents one deployment, and holds its connection variables. A
# variable that you pass with `-e` applies to all of them.
#
# ansible-playbook redis_ha.sentinel.fleet -i deployments.yml -e fleet_role=failover
- name: Process many deployments, and write one report
  # Without a host, Ansible would skip the play and end green. So some host has to say that there is no deployment.
  hosts: >-
    {{ query('redis_ha.sentinel.play_hosts', 'all', among=query('ansible.builtin.inventory_hostnames', fleet_hosts | default('deployments', true)))
       and [fleet_hosts | default('deployments', true)] | flatten | join(',')
       if query('ansible.builtin.inventory_hostnames', fleet_hosts | default('deployments', true)) else query('redis_ha.sentinel.play_hosts', 'all') }}
  gather_facts: false
  # Another strategy, which ansible.cfg may set, ignores run_once and max_fail_percentage.
  strategy: ansible.builtin.linear
  serial: "{{ [fleet_serial | default('100%', true)] | flatten | join(',') | redis_ha.sentinel.name_list }}"
  # If a deployment fails, no further batch begins.
  max_fail_percentage: 0
  vars:
    redis_ha_playbook: fleet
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
    - name: Fail if the inventory has no deployments
      ansible.builtin.fail:
        msg: >-
          No server was contacted: no host of the inventory matches {{ fleet_hosts | default('deployments', true) | redis_ha.sentinel.printable }}.
          Name the inventory with -i, see that it parses (the warnings above say if not), and put each deployment into the group deployments,
          or name another group in fleet_hosts.
      when: not query('ansible.builtin.inventory_hostnames', fleet_hosts | default('deployments', true))

    - name: Process each deployment, and write the report
      ansible.builtin.import_role:
        name: redis_ha.sentinel.fleet
        rolespec_validate: false # The first task checks the variables, and accepts a blank answer.

    # max_fail_percentage does not count unreachable hosts.
    - name: Begin no further batch if a deployment has become unreachable
      ansible.builtin.meta: end_play
      when: ansible_play_hosts_all | difference(ansible_play_hosts) | map('extract', hostvars) | selectattr('fleet_result', 'defined') | list | length > 0
