# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Try it without knowing where the servers are reached
  hosts: nat[0]
  vars: &on_the_controller
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Try with one Sentinel, and with all of them
      redis_ha.sentinel.failover:
        sentinels: "{{ item }}"
        master_name: "{{ master_name }}"
        connect_timeout: 4
      register: without
      failed_when: false
      loop:
        - "{{ sentinels[:1] }}"
        - "{{ sentinels }}"

    - name: It is refused, and address_map is named
      ansible.builtin.assert:
        that:
          - without.results | map(attribute='outcome') == ['refused', 'refused']
          - without.results | map(attribute='error') == ['sentinels_missing', 'node_unreachable']
          - without.results | map(attribute='changed') == [false, false]
          - inner_sentinels[1:] | reject('in', without.results[0].msg) == []
          - inner_nodes | reject('in', without.results[1].msg) == []
          - without.results | map(attribute='remedy') | reject('search', 'address_map') == []
        fail_msg: "{{ without.results | map(attribute='msg') | join('\n') }}"
        quiet: true

- name: See that nothing was changed
  hosts: nat
  tasks:
    - name: See by redis-cli that the first is still the master
      ansible.builtin.import_tasks: ../shared/tasks/seen_by_redis_cli.yml
      vars:
        seen_master: "{{ inner_nodes[0] }}"

- name: Move the master through the map
  hosts: nat[0]
  vars: *on_the_controller
  module_defaults:
    group/redis_ha.sentinel.all:
      sentinels: "{{ sentinels[:1] }}"
      address_map: "{{ access.address_map }}"
  tasks:
    - name: Begin to write
      ansible.builtin.import_tasks: ../shared/tasks/load_started.yml

    - name: Name the target as it is announced, then as it is reached from here
      redis_ha.sentinel.failover:
        master_name: "{{ master_name }}"
        target: "{{ item }}"
      register: targeted
      loop:
        - "{{ inner_nodes[2] }}"
        - "{{ nodes[1] }}"

    - name: Leave a host, with checks before and after; the Sentinel to begin with is named as it is announced
      ansible.builtin.include_role:
        name: redis_ha.sentinel.failover
      vars:
        redis_ha_sentinels: ["{{ inner_sentinels[1] }}"]
        failover_avoid: ["{{ hostvars['nat-2'].inner_address }}"]
        failover_report: false

    - name: Leave it again, as it is reached from here
      redis_ha.sentinel.failover:
        master_name: "{{ master_name }}"
        avoid: ["{{ hostvars['nat-2'].address }}"]
      register: again

    - name: End the writing
      ansible.builtin.import_tasks: ../shared/tasks/load_stopped.yml
      vars:
        load_name: nat
        load_moves: "{{ targeted.results + [failover_result] }}"
        load_master: "{{ failover_result.new_master.host }}:{{ failover_result.new_master.port }}"

    - name: It went where it should, and what is told is what is announced
      ansible.builtin.assert:
        that:
          - moves | map(attribute='outcome') | unique == ['switched']
          - moves | map(attribute='old_master.host') == [inner[0], inner[2], inner[1]]
          - targeted.results | map(attribute='new_master.host') == [inner[2], inner[1]]
          - moves[2].new_master.host in [inner[0], inner[2]]
          - moves | map(attribute='old_master.port') | unique == [node_port]
          - moves | map(attribute='new_master.port') | unique == [node_port]
          # The result calls a Sentinel by the address that was given, if one was.
          - moves | map(attribute='leader') | difference(inner_sentinels + sentinels[:1]) == []
          - moves | map(attribute='replicas') | flatten | map(attribute='host') | difference(inner) == []
          - moves | map(attribute='replicas') | map('length') | unique == [2]
          - moves | map(attribute='replicas') | flatten | map(attribute='following') | unique == [true]
          - again.outcome == 'unchanged'
          - again is not changed
        quiet: true
      vars:
        moves: "{{ targeted.results + [failover_result] }}"
        inner: "{{ deployment_hosts | map('extract', hostvars, 'inner_address') }}"
