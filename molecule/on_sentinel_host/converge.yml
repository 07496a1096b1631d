# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Let the modules tell what they ran with
  hosts: "*-1:*-2"
  tasks:
    - name: Put there what Python reads when it starts
      ansible.builtin.raw: |
        mkdir -p /tmp/at-start
        printf '%s' {{ lookup('ansible.builtin.file', 'sitecustomize.py') | quote }} >/tmp/at-start/sitecustomize.py
      changed_when: true

- name: Write to every deployment
  hosts: "*-1"
  tasks:
    - name: Begin to write
      ansible.builtin.import_tasks: ../shared/tasks/load_started.yml

- name: Run the modules on a Sentinel's own host
  hosts: "*-1"
  environment:
    PYTHONPATH: /tmp/at-start
  vars:
    redis_ha_run_once: false
    failover_delegate_to: "{{ deployment }}-2"
    failover_report: false
  tasks:
    # The modules need no address, because a Sentinel listens on this host.
    - name: Look at all that the Sentinel of this host knows
      redis_ha.sentinel.topology_info:
      register: topology

    - name: Check it
      redis_ha.sentinel.health_check:
        master_name: "{{ master_name }}"
      register: health

    - name: Leave this host
      redis_ha.sentinel.failover:
        master_name: "{{ master_name }}"
        avoid: ["{{ address }}"]
      register: left

    - name: Read what they ran with
      ansible.builtin.raw: cat /tmp/ran-with
      register: here
      changed_when: false

    - name: Check, move, check, all of it from the second Sentinel's host
      ansible.builtin.include_role:
        name: redis_ha.sentinel.failover

    - name: Read what the role's modules ran with
      ansible.builtin.raw: cat /tmp/ran-with
      register: there
      changed_when: false
      delegate_to: "{{ failover_delegate_to }}"

- name: See what came of it
  hosts: "*-1"
  tasks:
    - name: End the writing
      ansible.builtin.import_tasks: ../shared/tasks/load_stopped.yml
      vars:
        load_name: on_sentinel_host {{ deployment }}
        load_moves: ["{{ left }}", "{{ failover_result }}"]
        load_master: "{{ failover_result.new_master.host }}:{{ failover_result.new_master.port }}"

    - name: It was moved twice, with what the distribution has
      ansible.builtin.assert:
        that:
          - seen.master == nodes[0]
          - seen.sentinels | map(attribute='address') | list == ['127.0.0.1:26379'] + others
          - seen.nodes | map(attribute='address') == nodes
          - health.healthy
          - health.checks | rejectattr('status', 'equalto', 'ok') | map(attribute='name') | list == ['persistence']
          - left.outcome == 'switched'
          - left.strategy == 'fenced'
          - left.old_master.host == address
          - failover_result.outcome == 'switched'
          - failover_result.old_master == left.new_master
          - here.stdout_lines == ['topology_info ' ~ ran_with, 'health_check ' ~ ran_with, 'failover ' ~ ran_with]
          - there.stdout_lines == of_the_role | map('regex_replace', '$', ' ' ~ ran_with)
        fail_msg: "{{ {'here': here.stdout_lines, 'there': there.stdout_lines} | to_nice_json }}"
        quiet: true
      vars:
        seen: "{{ topology.masters[master_name] }}"
        others: "{{ sentinels[1:] }}"
        # The role first finds out whether the hosts are one deployment. In an own play, a dry run and a query find the
        # nodes' files to keep. An unguarded move asks once more, for its lock.
        of_the_role: [topology_info, health_check, failover, topology_info, topology_info, failover, health_check]
        ran_with: "{{ python }} {{ redis_py }} /usr/bin/python3"
