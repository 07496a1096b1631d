# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Make a host of applications
  hosts: clients
  tasks:
    - name: Copy the writers
      ansible.builtin.raw: >-
        tar -C {{ lookup('ansible.builtin.env', 'LAB_ROOT') }}/tests -c lab/checkout.py lab/errors.py lab/machine_load.py
        lab/clients/write_load.py lab/clients/recorder.py lab/clients/recorder_writer.py
        | docker exec --interactive {{ container }} tar -C /opt -x
      changed_when: true
      delegate_to: localhost
      vars:
        ansible_connection: local

- name: Let the Sentinels look at their nodes every second
  hosts: east:south:west:north
  tasks:
    - name: Set the period
      ansible.builtin.raw: "{{ sentinel_cli | join(' ') }} SENTINEL DEBUG info-period 1000"
      changed_when: true

- name: Cut the network in the course of a failover
  hosts: east[0]:south[0]:west[0]:north[0]
  tasks:
    - name: Cut, fix, run again
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", -m, lab.faults.partitions]
        stdin: "{{ {'lab': lab, 'cases': cases | map(attribute='case')} | to_json }}"
      register: ran
      changed_when: true
      failed_when: ran.rc != 0 or ran.stdout | from_json | map(attribute='name') != cases | map(attribute='case.name')
      delegate_to: localhost
      vars:
        ansible_connection: local
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
        lab:
          controller: "{{ controller_address }}"
          client: "{{ hostvars['client-1'].container }}"
          master_name: "{{ master_name }}"
          hosts: "{{ dict(deployment_hosts | map('extract', hostvars, 'container') | zip(deployment_hosts | map('extract', hostvars, 'address'))) }}"

    - name: It was true what was said, no write is lost, and all is fixed
      ansible.builtin.assert:
        that:
          - said.wrong == []
          - ([said.first.outcome, said.first.error]) in [[item[0].outcome, item[0].error | default(none)]] + item[0].or | default([])
            or said.first.sentinel_was_faster
          # On a busy host Sentinel may have promoted another replica, too. Nobody can show which writes one of the two took before it was a replica again.
          - said.first.lossless == ((not second_master) if said.first.outcome in ['switched', 'incomplete'] else none)
          - said.recording.longest_gap_s < said.recording.slowdown_factor * item[0].gap_s | default(5)
          - said.dropped_packets > 0
          - said.recording.writes_acknowledged >= 80
        fail_msg: "{{ [said.timelines | default([]), said | combine({'timelines': none})] | to_json }}"
        quiet: true
      vars:
        said: "{{ item[1] }}"
        second_master: "{{ said.first.lossless_reason is search(of_a_second_master) }}"
      loop: "{{ cases | zip(ran.stdout | from_json) }}"
      loop_control:
        label: "{{ item[0].case.name }}"
