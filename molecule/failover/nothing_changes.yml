# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Plans and refusals do not change a single byte. Then a move goes as it was planned.
---
- name: See what there is before
  hosts: failover
  tasks:
    - name: Read the state of node, Sentinel and files
      ansible.builtin.raw: "{{ read_the_state }}"
      register: before
      changed_when: false

    - name: It is the state of everything
      ansible.builtin.assert:
        that:
          - before.stdout_lines | select('match', 'node config replica-priority=100$') | length == 1
          - before.stdout_lines | select('match', 'node role:') | length == 1
          - before.stdout_lines | select('match', 'sentinel MASTER config-epoch=0$') | length == 1
          - before.stdout_lines | select('match', 'sentinel REPLICAS slave-priority=100$') | length == 2
          - before.stdout_lines | select('match', '[0-9a-f]{64}  /etc/redis/') | length == 2
        quiet: true

- name: Ask in every way what would be done, and for what cannot be done
  hosts: failover[0]
  vars: &on_the_controller
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    # The target is the third node. Sentinel would choose the second, so the priority of that one has to be raised where Sentinel promotes.
    target: "{{ hostvars['failover-3'].address }}:{{ node_port }}"
    hosts_of_nodes: "{{ deployment_hosts | map('extract', hostvars, 'address') }}"
  module_defaults: &which
    group/redis_ha.sentinel.all:
      sentinels: "{{ sentinels }}"
  tasks:
    - name: Plan a move to a named replica, by the module and by Sentinel
      redis_ha.sentinel.failover:
        master_name: "{{ master_name }}"
        target: "{{ target }}"
        promotion: "{{ item }}"
      loop: [program, sentinel]
      check_mode: true
      diff: true
      register: planned

    - name: Plan to leave a host on which the master is not
      redis_ha.sentinel.failover:
        master_name: "{{ master_name }}"
        avoid: ["{{ hostvars['failover-3'].address }}"]
      check_mode: true
      register: nothing_to_do

    - name: Ask for what cannot be had
      redis_ha.sentinel.failover:
        master_name: "{{ master_name }}"
        target: "{{ item.target | default(omit) }}"
        avoid: "{{ item.avoid | default(omit) }}"
        expected_master: "{{ item.expected_master | default(omit) }}"
      register: refused
      failed_when: false
      loop:
        - error: expected_master_mismatch
          expected_master: "{{ nodes[1] }}"
          named: ["{{ nodes[0] }}", "{{ nodes[1] }}"]
        - error: target_unknown
          target: 192.0.2.1:6379
          named: [192.0.2.1:6379, "{{ nodes[1] }}", "{{ nodes[2] }}"]
        - error: target_avoided
          target: "{{ nodes[1] }}"
          avoid: "{{ hosts_of_nodes[:2] }}"
          named: ["{{ nodes[1] }}"]
        - error: avoid_leaves_nobody
          avoid: "{{ hosts_of_nodes }}"
          named: "{{ hosts_of_nodes }}"
      loop_control:
        label: "{{ item.error }}"

    - name: It is refused, with the reason, and changes nothing
      ansible.builtin.assert:
        that:
          - item.outcome == 'refused'
          - item.error == item.item.error
          - item.item.named | reject('in', item.msg) == []
          - item.remedy | length > 0
          - item.seen.reasons | map(attribute='name') == [item.item.error]
          - item is not changed
        fail_msg: "{{ item.msg }}"
        quiet: true
      loop: "{{ refused.results }}"
      loop_control:
        label: "{{ item.item.error }}"

    - name: Rehearse the maintenance window as an operator does
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python | dirname }}/ansible-playbook"
          - redis_ha.sentinel.failover
          - --check
          - --diff
          - -e
          - "{{ {'sentinels': sentinels, 'master_name': master_name, 'target': target, 'report_directory': results ~ '/plan'} | to_json }}"
          - -e
          - failover_before_tasks={{ playbook_dir }}/tasks/must_not_run.yml
      register: rehearsed
      changed_when: false
      vars:
        results: "{{ lookup('ansible.builtin.env', 'LAB_RESULTS') }}"

    - name: Find the report of the plan
      ansible.builtin.find:
        paths: "{{ lookup('ansible.builtin.env', 'LAB_RESULTS') }}/plan"
      register: reports

    - name: Plan and diff are shown
      ansible.builtin.assert:
        that:
          - planned is changed
          - planned.results | map(attribute='outcome') == ['planned', 'planned']
          - planned.results | map(attribute='plan.action') == ['move', 'move']
          - planned.results | map(attribute='plan.promotion') == ['program', 'sentinel']
          - planned.results | map(attribute='plan.leaders') == [sentinels, sentinels[1:] + sentinels[:1]]
          - planned.results[0].plan.steering == {}
          - "planned.results[1].plan.steering == {sibling: {'from': 100, 'to': 1000000100}}"
          - planned.results | map(attribute='plan.steps') | map('select', 'search', target) | map('length') | min > 3
          - planned.results[1].plan.steps | difference(planned.results[0].plan.steps) | select('search', sibling) | length > 0
          - planned.results | map(attribute='diff') | unique == [dict(before=dict(master=master), after=dict(master=target))]
          - planned.results | map(attribute='lossless') | unique == [none]
          - nothing_to_do is not changed
          - nothing_to_do.outcome == 'unchanged'
          - nothing_to_do.diff == dict(before=dict(master=master), after=dict(master=master))
          - rehearsed.stdout_lines | select('match', '- .*master.*' ~ master) | length == 1
          - rehearsed.stdout_lines | select('match', '[+] .*master.*' ~ target) | length == 1
          - rehearsed.stdout is search('Dry run')
          - rehearsed.stdout is search('failed=0')
          - reports.files | map(attribute='path') | map('splitext') | map('last') | sort == ['.html', '.md']
        fail_msg: "{{ rehearsed.stdout }}"
        quiet: true
      vars:
        master: "{{ nodes[0] }}"
        sibling: "{{ nodes[1] }}"

- name: See that nothing has changed
  hosts: failover
  tasks:
    - name: Read the state of node, Sentinel and files again
      ansible.builtin.raw: "{{ read_the_state }}"
      register: after
      changed_when: false

    - name: It is what it was, to the byte
      ansible.builtin.assert:
        that:
          - after.stdout == before.stdout
        fail_msg: "{{ before.stdout_lines | symmetric_difference(after.stdout_lines) }}"
        quiet: true

- name: Do what was planned
  hosts: failover[0]
  vars: *on_the_controller
  module_defaults: *which
  tasks:
    - name: Begin to write
      ansible.builtin.import_tasks: ../shared/tasks/load_started.yml

    - name: Move it to the named replica
      redis_ha.sentinel.failover:
        master_name: "{{ master_name }}"
        target: "{{ target }}"
        promotion: sentinel
      diff: true
      register: moved

    - name: It went as the plan said
      ansible.builtin.assert:
        that:
          - moved.outcome == 'switched'
          - moved.diff == planned.results[1].diff
          - moved.plan.steering == planned.results[1].plan.steering
        quiet: true

    - name: End the writing
      ansible.builtin.import_tasks: ../shared/tasks/load_stopped.yml
      vars:
        load_name: failover, as planned
        load_master: "{{ target }}"
        load_moves: ["{{ moved }}"]

- name: See that the comparison can tell
  hosts: failover
  tasks:
    - name: Read the state of node, Sentinel and files once more
      ansible.builtin.raw: "{{ read_the_state }}"
      register: moved_state
      changed_when: false

    - name: After a move that was carried out, every part of it is another
      ansible.builtin.assert:
        that:
          - gone | select('match', 'node role:|node slave0:|node config replicaof=') | length > 0
          - gone | select('match', 'sentinel MASTER ') | length > 0
          - gone | select('match', 'sentinel REPLICAS ') | length > 0
          - gone | select('match', 'file /etc/redis/node.conf ') | length == 1
          - gone | select('match', 'file /etc/redis/sentinel.conf ') | length == 1
          - gone | select('match', '[0-9a-f]{64}  /etc/redis/') | length >= 1
          - inventory_hostname != 'failover-1' or moved_state.stdout_lines | select('match', 'node cmdstat_(replicaof|slaveof):') | length == 1
          - inventory_hostname != 'failover-2' or moved_state.stdout_lines | select('match', 'node cmdstat_config.set:calls=2 ') | length == 1
        quiet: true
      vars:
        gone: "{{ before.stdout_lines | difference(moved_state.stdout_lines) }}"
