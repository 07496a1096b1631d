# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Choose where the master goes
  hosts: failover[0]
  vars:
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    hosts_of_nodes: "{{ deployment_hosts | map('extract', hostvars, 'address') }}"
    # The master is on the third host now. It moves to the second, and from there to another one.
    failover_avoid: ["{{ hosts_of_nodes[1] }}"]
    failover_report: false
  module_defaults:
    group/redis_ha.sentinel.all:
      sentinels: "{{ sentinels }}"
  tasks:
    - name: Begin to write
      ansible.builtin.import_tasks: ../shared/tasks/load_started.yml

    - name: Move it to a named replica, if the master is the one that is expected; then once more
      redis_ha.sentinel.failover:
        master_name: "{{ master_name }}"
        target: "{{ nodes[1] }}"
        expected_master: "{{ item }}"
      loop: ["{{ nodes[2] }}", "{{ nodes[1] }}"]
      register: targeted

    - name: Leave a host, with checks before and after
      ansible.builtin.include_role:
        name: redis_ha.sentinel.failover

    - name: Keep what came of it
      ansible.builtin.set_fact:
        avoided: "{{ failover_result }}"

    - name: Leave it again
      ansible.builtin.include_role:
        name: redis_ha.sentinel.failover

    - name: End the writing
      ansible.builtin.import_tasks: ../shared/tasks/load_stopped.yml
      vars:
        load_name: failover, target and avoid
        load_master: "{{ avoided.new_master.host }}:{{ avoided.new_master.port }}"
        load_moves: ["{{ targeted.results[0] }}", "{{ avoided }}"]
        load_longest_gap_s: "{{ longest_gap_s }}"

    - name: It went where it should, and the second time nowhere
      ansible.builtin.assert:
        that:
          - targeted.results | map(attribute='outcome') == ['switched', 'unchanged']
          - targeted.results | map(attribute='changed') == [true, false]
          - targeted.results | map(attribute='new_master.host') | unique == [hosts_of_nodes[1]]
          # The module promotes the replica itself, so no priority has to be raised.
          - targeted.results[0].plan.promotion == 'program'
          - targeted.results[0].plan.steering == {}
          - targeted.results[0].leader == sentinels[0]
          - nodes[1] in targeted.results[1].notes[0]
          - avoided.outcome == 'switched'
          - avoided.changed
          - avoided.old_master.host == hosts_of_nodes[1]
          - avoided.new_master.host in [hosts_of_nodes[0], hosts_of_nodes[2]]
          - failover_result.outcome == 'unchanged'
          - not failover_result.changed
          - load_master in failover_result.notes[0]
        quiet: true
      vars:
        load_master: "{{ avoided.new_master.host }}:{{ avoided.new_master.port }}"
