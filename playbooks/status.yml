# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# ansible-playbook redis_ha.sentinel.status -e sentinels=192.0.2.11:26379
- name: Show masters, replicas and Sentinels, and how fit they are
  hosts: localhost
  gather_facts: false
  become: false
  vars_files:
    - vars/options.yml
  vars:
    redis_ha_playbook: status
    # A localhost of the inventory would use the system's Python, which may lack redis-py.
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  module_defaults:
    group/redis_ha.sentinel.all:
      sentinels: "{{ redis_ha_sentinels | default(omit, true) }}"
      sentinel_username: "{{ redis_ha_sentinel_username | default(omit, true) }}"
      sentinel_password: "{{ redis_ha_sentinel_password | default(omit, true) }}"
      redis_username: "{{ redis_ha_redis_username | default(omit, true) }}"
      redis_password: "{{ redis_ha_redis_password | default(omit, true) }}"
      tls: "{{ redis_ha_tls | default(omit) }}"
      sentinel_tls: "{{ redis_ha_sentinel_tls | default(omit) }}"
      validate_certs: "{{ redis_ha_validate_certs | default(omit) }}"
      ca_certs: "{{ redis_ha_ca_certs | default(omit, true) }}"
      client_cert_file: "{{ redis_ha_client_cert_file | default(omit, true) }}"
      client_key_file: "{{ redis_ha_client_key_file | default(omit, true) }}"
      connect_timeout: "{{ redis_ha_connect_timeout | default(omit) }}"
      address_map: "{{ redis_ha_address_map | default(omit, true) }}"
      renamed_commands: "{{ redis_ha_renamed_commands | default(omit, true) }}"
  tasks:
    - name: Refuse unknown variables
      redis_ha.sentinel.guard:
        playbook: status
        connection: true

    - name: Ask every Sentinel and every node
      redis_ha.sentinel.topology_info:
        master_name: "{{ redis_ha_master_name | default(omit, true) }}"
      delegate_to: localhost
      register: status_topology

    - name: Show who is what
      ansible.builtin.debug:
        msg: "{{ status_topology.masters | redis_ha.sentinel.topology_lines }}"

    - name: Check every master
      redis_ha.sentinel.health_check:
        master_name: "{{ item }}"
        phase: before
        min_sentinels: "{{ redis_ha_min_sentinels | int | default(omit, true) }}"
        max_lag_bytes: "{{ redis_ha_max_lag_bytes | int }}"
        patience: 0
      delegate_to: localhost
      loop: "{{ status_topology.masters.keys() }}"
      register: status_health

    - name: Plan a move of each master, without moving it
      redis_ha.sentinel.failover:
        master_name: "{{ item }}"
        min_sentinels: "{{ redis_ha_min_sentinels | int | default(omit, true) }}"
        max_lag_bytes: "{{ redis_ha_max_lag_bytes | int }}"
      check_mode: true
      delegate_to: localhost
      loop: "{{ status_topology.masters.keys() }}"
      register: status_plans
      changed_when: false
      failed_when: false # The next task also shows why no replica could be promoted.

    - name: Show which replica would be promoted, and why not the others
      ansible.builtin.debug:
        msg: "{{ item.0 | redis_ha.sentinel.candidate_lines(item.1.checks) }}"
      loop: "{{ status_plans.results | zip(status_health.results) }}"
      loop_control:
        label: "{{ item.0.item }}"

    - name: Show how fit it is
      ansible.builtin.debug:
        msg: "{{ item.checks | redis_ha.sentinel.check_lines }}"
      loop: "{{ status_health.results }}"
      loop_control:
        label: "{{ item.item }}: {{ 'fit to be moved' if item.healthy else 'not fit to be moved' }}"

    - name: Hand it on
      ansible.builtin.set_stats:
        data:
          redis_ha_status:
            masters: "{{ dict(status_health.results | map(attribute='item') | zip(status_health.results | map(attribute='snapshot.master'))) }}"
            healthy: "{{ status_health.results | selectattr('healthy') | map(attribute='item') }}"
            unhealthy: "{{ status_health.results | rejectattr('healthy') | map(attribute='item') }}"
        aggregate: false
      run_once: true
