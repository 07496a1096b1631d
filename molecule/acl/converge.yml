# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Move the master with the permissions of the page
  hosts: acl[0]
  vars:
    report_directory: "{{ lookup('ansible.builtin.env', 'LAB_RESULTS') }}/report-acl"
    failover_target: "{{ hostvars['acl-2'].address }}:{{ node_port }}"
  tasks:
    - name: The page has a line for each user
      ansible.builtin.assert:
        that: documented | map('split') | map(attribute=1) == ['failover', 'failover', 'sentinel', 'replica', 'peer']
        quiet: true

    - name: Begin to write
      ansible.builtin.import_tasks: ../shared/tasks/load_started.yml

    - name: Check, move, check, report
      ansible.builtin.include_role:
        name: redis_ha.sentinel.failover

    - name: End the writing
      ansible.builtin.import_tasks: ../shared/tasks/load_stopped.yml
      vars:
        load_name: acl
        load_moves: ["{{ failover_result }}"]
        load_master: "{{ failover_target }}"

    - name: It was moved where it should go
      ansible.builtin.assert:
        that:
          - failover_result.outcome == 'switched'
          - failover_result.strategy == 'fenced'
          - failover_result.new_master.host == hostvars['acl-2'].address
          - failover_result.notes | select('search', 'events') == []
        quiet: true

- name: See that nobody lacked a permission
  hosts: acl
  tasks:
    - name: Read what was refused
      ansible.builtin.raw: |
        {{ node_cli | map('quote') | join(' ') }} --json ACL LOG
        {{ sentinel_cli | map('quote') | join(' ') }} --json ACL LOG
      register: logs
      changed_when: false

    - name: Nothing but what the page says we do without
      ansible.builtin.assert:
        that:
          - entries | rejectattr('username', 'eq', 'failover') == []
          - entries | map(attribute='object') | difference(done_without) == []
          # This entry must be there. It shows that the log was really read.
          - entries | map(attribute='object') | select('eq', 'client|help') | length > 0
        fail_msg: "{{ entries | to_json }}"
        quiet: true
      vars:
        entries: "{{ logs.stdout_lines | map('from_json') | flatten | rejectattr('username', 'eq', 'application') }}"
        done_without:
          ['client|help', 'command|info', 'module|list', 'acl|list', 'acl|users',
           'acl|dryrun', 'acl|log', 'sentinel|config', 'sentinel|flushconfig', ping, pfcount]

- name: Let there be users who lack one permission on one server
  hosts: acl
  vars: &cases
    at: "{{ dict(groups['acl'] | zip(groups['acl'] | map('extract', hostvars, 'address'))) }}"
    # The message has to name the server, the user and the command. tests/integration/modules/test_permissions.py leaves out every permission once.
    cases:
      - {user: less-1, lacks: client|pause, of: node, hosts: [acl-2], error: node_not_permitted}
      - {user: less-2, lacks: sentinel|ckquorum, of: sentinel, hosts: [acl-3], error: sentinel_not_permitted}
  tasks:
    - name: Make them
      ansible.builtin.raw: |
        {% for kind, cli, documented_as in [['node', node_cli, documented[0]], ['sentinel', sentinel_cli, documented[1]]] %}
        {% set rules = documented_as.split()[2:] | join(' ') %}
        {{ cli | map('quote') | join(' ') }} <<'END'
        ACL SETUSER watcher {{ rules }}{{ ' +acl|dryrun' if kind == 'node' else '' }}
        {% for case in cases %}
        ACL SETUSER {{ case.user }} {{ rules }}{{ ' -' ~ case.lacks if kind == case.of and inventory_hostname in case.hosts else '' }}
        {% endfor %}
        END
        {% endfor %}
      register: made
      changed_when: true
      failed_when: made.stdout_lines != ['OK'] * 2 * (cases | length + 1)

    - name: Read the state
      ansible.builtin.import_tasks: ../shared/tasks/state.yml

    - name: Keep it
      ansible.builtin.set_fact:
        before: "{{ state.stdout }}"

- name: Be refused
  hosts: acl[0]
  vars:
    <<: *cases
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Try to move it with one permission less
      redis_ha.sentinel.failover:
        sentinels: "{{ sentinels }}"
        master_name: "{{ master_name }}"
        target: "{{ at['acl-3'] }}:{{ node_port }}"
        redis_username: "{{ item.user }}"
        redis_password: "{{ password }}"
        sentinel_username: "{{ item.user }}"
        sentinel_password: "{{ password }}"
      register: refused
      failed_when: >-
        refused.outcome | default('') != 'refused' or refused.changed or refused.error != item.error or
        item.hosts | map('extract', at) | reject('in', refused.msg) != [] or
        (item.lacks | replace('|', ' ') | upper) not in refused.msg | replace('|', ' ') | upper
      loop: "{{ cases }}"
      loop_control:
        label: "{{ item.user }} lacks {{ item.lacks }} on {{ item.hosts | join(', ') }}"

- name: Take permissions from Sentinel and from the replicas
  hosts: acl
  tasks:
    - name: Take one from the user of Sentinel on one node, and of the replicas on another
      ansible.builtin.raw: "{{ (node_cli + ['ACL', 'SETUSER'] + taken[inventory_hostname]) | map('quote') | join(' ') }}"
      register: took
      changed_when: true
      failed_when: took.stdout_lines != ['OK']
      when: inventory_hostname in taken
      vars:
        taken: {acl-1: [sentinel, -slaveof], acl-3: [replica, -psync]}

    - name: Check before a move
      redis_ha.sentinel.health_check:
        sentinels: "{{ sentinels }}"
        master_name: "{{ master_name }}"
        redis_username: watcher
        redis_password: "{{ password }}"
        sentinel_username: failover
        sentinel_password: "{{ password }}"
        patience: 0
      delegate_to: localhost
      run_once: true
      register: health
      vars: &controller
        ansible_connection: local
        ansible_python_interpreter: "{{ ansible_playbook_python }}"

    - name: Both are named
      ansible.builtin.assert:
        that:
          - critical | length == 3
          - critical | selectattr('name', 'eq', 'sentinel_user') | map(attribute='detail') | list == [of_sentinel]
          - critical | selectattr('name', 'eq', 'replication_login') | map(attribute='detail') | sort == [of_a_replica, of_the_master] | sort
        fail_msg: "{{ critical | to_json }}"
        quiet: true
      run_once: true
      vars:
        critical: "{{ health.checks | selectattr('status', 'eq', 'critical') }}"
        at: "{{ dict(groups['acl'] | zip(groups['acl'] | map('extract', hostvars, 'address'))) }}"
        lacking: "({{ at['acl-3'] }}:6379: user replica may not send PSYNC there)"
        of_sentinel: &of_sentinel on {{ at['acl-1'] }}:6379 the user sentinel of the Sentinels may not send SLAVEOF
        of_the_master: "{{ at['acl-2'] }}:6379 (the master) would fail to replicate from a new master with its own masteruser and masterauth {{ lacking }}"
        of_a_replica: "{{ at['acl-1'] }}:6379 (a replica) would fail to replicate from a new master with its own masteruser and masterauth {{ lacking }}"

    - name: Check before a move without the permission to ask
      redis_ha.sentinel.health_check:
        sentinels: "{{ sentinels }}"
        master_name: "{{ master_name }}"
        redis_username: failover
        redis_password: "{{ password }}"
        sentinel_username: failover
        sentinel_password: "{{ password }}"
        patience: 0
      delegate_to: localhost
      run_once: true
      register: blind
      failed_when: >-
        blind.checks | selectattr('status', 'eq', 'critical') != [] or
        blind.checks | selectattr('name', 'eq', 'sentinel_user') | map(attribute='detail') | reject('match', 'not known') != []
      vars: *controller

    - name: Give the replicas theirs back
      ansible.builtin.raw: "{{ (node_cli + ['ACL', 'SETUSER', 'replica', '+psync']) | map('quote') | join(' ') }}"
      register: gave
      changed_when: true
      failed_when: gave.stdout_lines != ['OK']

- name: Be refused by the role for what Sentinel may not do
  hosts: acl[0]
  tasks:
    - name: Move it, with checks before and after, and expect that it fails
      block:
        - name: Check and move
          ansible.builtin.include_role:
            name: redis_ha.sentinel.failover
          vars:
            redis_ha_redis_username: watcher
            failover_report: false

        - name: It should have failed
          ansible.builtin.fail:
            msg: "{{ failover_result }}"
          when: true
      rescue:
        - name: It has said what is wrong, and what to do
          ansible.builtin.assert:
            that: said == expected
            fail_msg: "{{ said }}"
            quiet: true
          vars:
            said: "{{ ansible_failed_result.msg | regex_replace('\\s+', ' ') | trim }}"
            expected: >-
              mymaster is not ready for a switchover: {{ of_sentinel }} (check sentinel_user).
              ACL SETUSER sentinel +slaveof on every node, and save it.
              Sentinel does not report such errors itself.
            at: "{{ dict(groups['acl'] | zip(groups['acl'] | map('extract', hostvars, 'address'))) }}"
            of_sentinel: *of_sentinel

- name: Give back what was taken, and see that nothing was changed
  hosts: acl
  tasks:
    - name: Give Sentinel its own back
      ansible.builtin.raw: "{{ (node_cli + ['ACL', 'SETUSER', 'sentinel', '+slaveof']) | map('quote') | join(' ') }}"
      register: gave
      changed_when: true
      failed_when: gave.stdout_lines != ['OK']

    - name: Read the state again
      ansible.builtin.import_tasks: ../shared/tasks/state.yml

    - name: Nothing was changed
      ansible.builtin.assert:
        that: state.stdout == before
        fail_msg: "{{ before.splitlines() | symmetric_difference(state.stdout_lines) }}"
        quiet: true
