# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Move the master to the replica that can take over
  hosts: differing[0]
  tasks:
    - name: Connect as the application, and stay
      ansible.builtin.raw: >-
        setsid redis-cli --user application --pass {{ password }} --no-auth-warning BLPOP nothing 300 </dev/null >/dev/null 2>&1 &
        until redis-cli CLIENT LIST | grep -q user=application; do sleep 0.1; done
      changed_when: false

    - name: Try to move it, and expect that it fails
      block:
        - name: Check and move
          ansible.builtin.include_role:
            name: redis_ha.sentinel.failover
          vars:
            failover_report: false

        - name: It should have failed
          ansible.builtin.fail:
            msg: moved
      rescue:
        - name: It has named the user, and not its password
          ansible.builtin.assert:
            that:
              - "'takeover_users' in ansible_failed_result.msg"
              - "'ACL SETUSER application' in ansible_failed_result.msg"
              - password not in ansible_failed_result.msg
            fail_msg: "{{ ansible_failed_result.msg }}"
            quiet: true

    - name: Give the replicas the user
      ansible.builtin.raw: redis-cli -h {{ hostvars[item].address }} ACL SETUSER application {{ application_rules.split() | map('quote') | join(' ') }}
      register: made
      changed_when: true
      failed_when: made.stdout_lines != ['OK']
      loop: [differing-2, differing-3]

    - name: Begin to write
      ansible.builtin.import_tasks: ../shared/tasks/load_started.yml

    - name: Check, move, check, report
      ansible.builtin.include_role:
        name: redis_ha.sentinel.failover

    - name: End the writing
      ansible.builtin.import_tasks: ../shared/tasks/load_stopped.yml
      vars:
        load_name: differing
        load_moves: ["{{ failover_result }}"]
        load_master: "{{ failover_result.new_master.host }}:{{ failover_result.new_master.port }}"

    - name: The replica that saves nothing was passed over, and the report says why
      ansible.builtin.assert:
        that:
          - failover_result.outcome == 'switched'
          - failover_result.plan.new_master.host ~ ':' ~ failover_result.plan.new_master.port == able_replica
          # On a busy machine Sentinel can be faster than the module. Without a target, its choice stands.
          - >-
            failover_result.new_master == failover_result.plan.new_master
            or failover_result.notes | select('match', 'Sentinel promoted .* instead of ' ~ able_replica) is any
          - failover_result.notes | select('search', 'appendonly') | length == 1
          - "'| appendonly | yes | no |' in report"
          - password not in report
        quiet: true
      vars:
        report: "{{ lookup('ansible.builtin.file', query('ansible.builtin.fileglob', report_directory ~ '/*.md') | first) }}"
