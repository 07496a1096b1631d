# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Meet replicas that follow a name which Sentinel shows as an address
  hosts: resolved-1
  vars:
    target: "{{ hostvars['resolved-2'].address }}:{{ node_port }}"
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Plan it from the controller, without a map and with one
      redis_ha.sentinel.failover:
        sentinels: "{{ sentinels[:1] }}"
        address_map: "{{ item }}"
        master_name: "{{ master_name }}"
        target: "{{ target }}"
      check_mode: true
      register: first_of_all
      failed_when: false
      loop:
        - {}
        - "{{ access.address_map }}"

    - name: The servers show whose name it is, so no map is needed
      ansible.builtin.assert:
        that:
          - first_of_all.results | map(attribute='outcome') == ['planned', 'planned']
          - first_of_all.results[0].plan.new_master.host == hostvars['resolved-2'].address
        fail_msg: "{{ first_of_all.results | map(attribute='msg', default='') | join('\n') }}"
        quiet: true

- name: Move the master from a host that can resolve the names
  hosts: names-1:mixed-1:resolved-1
  vars: &hosts_of_the_deployment
    first: "{{ hostvars[deployment ~ '-1'] }}"
    second: "{{ hostvars[deployment ~ '-2'] }}"
    third: "{{ hostvars[deployment ~ '-3'] }}"
    hands_out_addresses: "{{ deployment == 'resolved' }}"
  tasks:
    - name: Begin to write
      ansible.builtin.import_tasks: ../shared/tasks/load_started.yml

    - name: Name target and hosts to leave by name and by address
      redis_ha.sentinel.failover:
        master_name: "{{ master_name }}"
        target: "{{ item.target | default(omit) }}"
        avoid: "{{ item.avoid | default(omit) }}"
      loop:
        - target: "{{ second.host_name }}:{{ node_port }}"
        - target: "{{ third.address }}:{{ node_port }}"
        - avoid: ["{{ first.address }}", "{{ second.host_name }}"]
      loop_control:
        label: "{{ item }}"
      register: on_a_host

    - name: It went where it should; a server is called what Sentinel calls it
      ansible.builtin.assert:
        that:
          - on_a_host.results | map(attribute='outcome') == ['switched', 'switched', 'unchanged']
          - on_a_host.results[2].lossless is none
          - on_a_host.results | map(attribute='new_master.host') == [second.node_host, third.node_host, third.node_host]
        fail_msg: "{{ on_a_host.results | to_nice_json }}"
        quiet: true

- name: Move the master from the controller, which cannot
  hosts: names-1:mixed-1:resolved-1
  vars:
    <<: *hosts_of_the_deployment
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Try it without a map
      redis_ha.sentinel.failover:
        sentinels: "{{ sentinels[:1] }}"
        master_name: "{{ master_name }}"
      # Where Sentinel shows addresses, the controller needs no name.
      check_mode: "{{ hands_out_addresses }}"
      register: without
      failed_when: without.outcome | default('') != ('planned' if hands_out_addresses else 'refused')

    - name: It is refused, and address_map is named
      ansible.builtin.assert:
        that:
          - without.outcome == 'refused'
          - without.error == 'sentinels_missing'
          - without is not changed
          - unresolved | reject('in', without.msg) == []
          - "'address_map' in without.remedy"
        fail_msg: "{{ without.msg }}"
        quiet: true
      when: not hands_out_addresses
      vars:
        unresolved: >-
          {{ [second, third] | selectattr('node_host', 'in', deployment_hosts) | map(attribute='host_name')
             | map('regex_replace', '$', ':' ~ sentinel_port) | list }}

    - name: Name the target by name
      redis_ha.sentinel.failover:
        sentinels: "{{ sentinels[:1] }}"
        address_map: "{{ access.address_map }}"
        master_name: "{{ master_name }}"
        target: "{{ second.host_name }}:{{ node_port }}"
      register: targeted
      when: not hands_out_addresses

    - name: Leave a host by name, with checks before and after
      ansible.builtin.include_role:
        name: redis_ha.sentinel.failover
      vars:
        redis_ha_run_once: false
        failover_avoid: ["{{ second.host_name }}"]
        failover_report: false
      when: not hands_out_addresses

    - name: Leave it again, by address
      redis_ha.sentinel.failover:
        sentinels: "{{ sentinels[:1] }}"
        address_map: "{{ access.address_map }}"
        master_name: "{{ master_name }}"
        avoid: ["{{ second.address }}"]
      register: again
      when: not hands_out_addresses

    - name: End the writing
      ansible.builtin.import_tasks: ../shared/tasks/load_stopped.yml
      vars:
        load_name: hostnames {{ deployment }}
        load_moves: "{{ on_a_host.results[:2] + (hands_out_addresses | ternary([], [targeted, failover_result])) }}"
        load_master: "{{ last.new_master.host }}:{{ last.new_master.port }}"
        last: "{{ on_a_host.results | last if hands_out_addresses else failover_result }}"

    - name: It went where it should; a server is called what Sentinel calls it
      ansible.builtin.assert:
        that:
          - moves | map(attribute='outcome') == ['switched', 'switched']
          - moves | map(attribute='old_master.host') == [third.node_host, second.node_host]
          - moves[1].new_master.host in [first.node_host, third.node_host]
          - again.outcome == 'unchanged'
          - again is not changed
        fail_msg: "{{ moves | to_nice_json }}"
        quiet: true
      when: not hands_out_addresses
      vars:
        moves: "{{ [targeted, failover_result] }}"
