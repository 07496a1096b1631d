# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Runs on one host: asks all servers, and finds the hosts to maintain. The playbook then runs redis_ha_look.yml,
# redis_ha_plan.yml, redis_ha_host.yml for each host, and redis_ha_end.yml.
- name: Check the variables
  redis_ha.sentinel.guard:
    role: rolling
    playbook: "{{ redis_ha_playbook | default(false) }}"
  register: __rolling_guard
  ignore_errors: false

- name: Find the hosts
  # Overrides the play's setting, so that a failure ends the run.
  ignore_errors: false
  ignore_unreachable: false
  # Each task evaluates this. Reading a large inventory is slow, and is needed only to resume from a state file.
  module_defaults:
    group/redis_ha.sentinel.all: >-
      {{ lookup('redis_ha.sentinel.connection_options')
      | redis_ha.sentinel.decide('rolling_connection', __rolling_state, hostvars | redis_ha.sentinel.host_addresses if 'in_hand' in __rolling_state else {}) }}
  block:
    - name: Query the Sentinels and the nodes
      redis_ha.sentinel.topology_info:
        # From here on, no other rolling maintenance of these nodes can start.
        _lock: "{{ omit if __rolling_guard.check_mode else {'maintained': []} }}"
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      register: __rolling_topology
      failed_when: __rolling_topology is failed and 'error' not in __rolling_topology # The plan reports a refusal.

    - name: Run the pre-check of every master
      redis_ha.sentinel.status_info:
        _health: {master_names: "{{ __rolling_topology.masters | list }}", phase: before, patience_s: 3}
        min_sentinels: "{{ __rolling_options.min_sentinels | default(omit, true) }}"
        max_lag_bytes: "{{ __rolling_options.max_lag_bytes }}"
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      when: __rolling_topology.masters | default({}) | length > 0
      register: __rolling_health
      failed_when: __rolling_health.health is undefined # The plan reports what has failed for all masters together.

    - name: Find the hosts of the servers
      redis_ha.sentinel.keep:
        value: "{{ __rolling_asked | combine({'looks': {}, 'answers': [], 'running': {}, 'start_faults': {}}) | redis_ha.sentinel.decide('rolling_plan') }}"
      register: rolling_plan

    - name: Pass the options of the run to the hosts
      ansible.builtin.add_host:
        name: "{{ item }}"
        groups: "{{ ['redis_ha_rolling_now'] if __rolling_joins else [] }}"
        __rolling_start:
          name: "{{ item }}"
          planner: "{{ inventory_hostname }}"
          options: "{{ __rolling_options }}"
          began_s: "{{ __rolling_guard.began_s }}"
          is_dry_run: "{{ __rolling_guard.check_mode }}"
          is_maintained: "{{ item in rolling_plan.wanted }}"
          digest: "{{ rolling_plan.digests[item] | default('') }}"
      loop: "{{ rolling_plan.hosts | default([]) }}"
      vars:
        __rolling_joins: >-
          {{ item in rolling_plan.order and not __rolling_guard.check_mode and item not in query('redis_ha.sentinel.play_hosts', 'ungrouped') }}
      changed_when: false
  rescue:
    - name: End the run
      ansible.builtin.import_tasks: redis_ha_refusal.yml
