# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Move the masters
  hosts: on_all[0],on_nodes[0],on_sentinels[0],old[0]
  vars: &drivers
    # Each host stands for a deployment.
    redis_ha_run_once: false
    second: "{{ hostvars[deployment ~ '-2'].address }}:{{ node_port }}"
    failover_target: "{{ second }}"
    failover_report: false
  tasks:
    - name: Begin to write
      ansible.builtin.import_tasks: ../shared/tasks/load_started.yml

    - name: Check, move, check
      ansible.builtin.include_role:
        name: redis_ha.sentinel.failover

    - name: End the writing
      ansible.builtin.import_tasks: ../shared/tasks/load_stopped.yml
      vars:
        load_name: passwords_{{ deployment }}
        load_moves: ["{{ failover_result }}"]
        load_master: "{{ second }}"

    - name: It was moved where it should go
      ansible.builtin.assert:
        that:
          - failover_result.outcome == 'switched'
          - failover_result.strategy == 'fenced'
          - failover_result.plan.fence == ('min_replicas' if deployment == 'old' else 'pause')
          - failover_result.new_master.host ~ ':' ~ failover_result.new_master.port == second
        quiet: true

- name: See what there is before anything is refused
  hosts: all:!localhost
  tasks:
    - name: Read the state
      ansible.builtin.import_tasks: ../shared/tasks/state.yml

    - name: Keep it
      ansible.builtin.set_fact:
        before: "{{ state.stdout }}"

- name: Be refused
  hosts: on_all[0],on_nodes[0],on_sentinels[0],old[0]
  vars:
    <<: *drivers
    wrong: wrong-Zu4kRn
    missing: ask for a password, and none was given.
    invalid: "refuse the login: invalid username-password pair{{ '' if deployment == 'old' else ' or user is disabled' }}."
    not_wanted: "refuse the login: AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?"
    # A server's answer depends on its version and on whether it requires a password. So each of these combinations is tried once.
    cases:
      - name: A wrong password for the nodes
        given: {redis_password: "{{ wrong }}", sentinel_password: "{{ sentinel_password }}"}
        where: {on_nodes: "{{ invalid }}", old: "{{ invalid }}", on_sentinels: "{{ not_wanted }}"}
        who: node
      - name: None for the nodes
        given: {sentinel_password: "{{ sentinel_password }}"}
        where: {on_nodes: "{{ missing }}", old: "{{ missing }}"}
        who: node
      - name: A user that the nodes do not know
        given: {redis_username: nobody, redis_password: "{{ node_password }}", sentinel_password: "{{ sentinel_password }}"}
        where: {on_nodes: "{{ invalid }}", old: "{{ invalid }}"}
        who: node
      - name: A wrong password for the Sentinels
        given: {redis_password: "{{ node_password }}", sentinel_password: "{{ wrong }}"}
        where: {on_sentinels: "{{ invalid }}", old: "{{ invalid }}", on_nodes: "{{ not_wanted }}"}
        who: sentinel
      - name: None for the Sentinels
        given: {redis_password: "{{ node_password }}"}
        where: {on_sentinels: "{{ missing }}", old: "{{ missing }}"}
        who: sentinel
      - name: The password of the nodes for the Sentinels
        given: {redis_password: "{{ node_password }}", sentinel_password: "{{ node_password }}"}
        where: {on_all: "{{ invalid }}", old: "{{ invalid }}"}
        who: sentinel
  tasks:
    - name: Try to move it with what does not let anyone in
      redis_ha.sentinel.failover:
        sentinels: "{{ sentinels }}"
        master_name: "{{ master_name }}"
      args: "{{ item.given }}"
      delegate_to: localhost
      register: refused
      failed_when: >-
        refused.outcome | default('') != 'refused' or refused.changed or refused.error != item.who ~ '_auth' or
        not refused.msg.endswith(ending) or refused.msg.removesuffix(ending).removeprefix(noun).split(', ') | sort != servers | sort
      when: deployment in item.where
      loop: "{{ cases }}"
      loop_control:
        label: "{{ item.name }}"
      vars: &controller
        ansible_connection: local
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
        said: "{{ item.where[deployment] }}"
        noun: "{{ 'Sentinels ' if item.who == 'sentinel' else 'nodes ' }}"
        servers: "{{ sentinels if item.who == 'sentinel' else nodes }}"
        option: "{{ 'sentinel_password' if item.who == 'sentinel' else 'redis_password' }}"
        hint: "redis_ha_{{ option }} is set, but a module reads no variables.
          Pass the variable in the option {{ option }}, or use a playbook of the collection."
        correct: Correct {{ option }}. For an ACL user, also check {{ option | replace('password', 'username') }}.
        unset: "No password is set there: unset {{ option }}. If the others have one, set requirepass instead."
        ending: " {{ said }} {{ {missing: hint, invalid: correct, not_wanted: unset}[said] }}"

    - name: Name a user where Sentinel knows a password only
      redis_ha.sentinel.failover:
        sentinels: "{{ sentinels }}"
        master_name: "{{ master_name }}"
        sentinel_username: somebody
      args: "{{ access }}"
      delegate_to: localhost
      check_mode: true
      register: named
      # The Sentinel of Redis 6.0 knows no user names, so the module tries again with the password alone. Later versions refuse the unknown user.
      failed_when: named.outcome | default('') != ('planned' if deployment == 'old' else 'refused')
      when: deployment in ['old', 'on_all']
      vars: *controller

- name: Let the masters have no way back
  hosts: on_all[0],old[0]
  vars:
    <<: *drivers
    on_master: "{{ node_cli + ['-h', hostvars[deployment ~ '-2'].address, 'CONFIG', 'SET', 'masterauth'] }}"
    everywhere: on every node, the master too, and CONFIG REWRITE.
  tasks:
    - name: Forget what the master would log in with
      ansible.builtin.raw: "{{ (on_master + ['']) | map('quote') | join(' ') }}"
      register: forgot
      changed_when: true
      failed_when: forgot.stdout_lines != ['OK']

    - name: Try to move it
      redis_ha.sentinel.failover:
        sentinels: "{{ sentinels }}"
        master_name: "{{ master_name }}"
        target: "{{ nodes[0] }}"
      args: "{{ access }}"
      delegate_to: localhost
      register: refused
      failed_when: >-
        refused.outcome | default('') != 'refused' or refused.changed or refused.error != 'masterauth_missing' or
        refused.msg != nodes[0] ~ ' requires a password, and ' ~ second ~ ' has no masterauth: once demoted, ' ~ second ~
        ' could not log in to the new master. CONFIG SET masterauth (and masteruser) ' ~ everywhere
      vars: &local
        ansible_connection: local
        ansible_python_interpreter: "{{ ansible_playbook_python }}"

    - name: Let it have a wrong one
      ansible.builtin.raw: "{{ (on_master + ['wrong-Zu4kRn']) | map('quote') | join(' ') }}"
      register: misled
      changed_when: true
      failed_when: misled.stdout_lines != ['OK']

    - name: Try to move it with that
      redis_ha.sentinel.failover:
        sentinels: "{{ sentinels }}"
        master_name: "{{ master_name }}"
        target: "{{ nodes[0] }}"
      args: "{{ access }}"
      delegate_to: localhost
      register: misled_move
      failed_when: >-
        misled_move.outcome | default('') != 'refused' or misled_move.changed or misled_move.error != 'replication_login' or
        not misled_move.msg.startswith(second ~ ' (the master) would fail to replicate from a new master with its own masteruser and masterauth (' ~
        nodes[0] ~ ': ')
      vars: *local

    - name: Check before a move
      redis_ha.sentinel.health_check:
        sentinels: "{{ sentinels }}"
        master_name: "{{ master_name }}"
        patience: 0
      args: "{{ access }}"
      delegate_to: localhost
      register: health
      vars: *local

    - name: It is named
      ansible.builtin.assert:
        that:
          - health.checks | selectattr('status', 'eq', 'critical') | map(attribute='name') == ['replication_login']
          - health.checks | selectattr('status', 'eq', 'critical') | map(attribute='detail') | first == expected
        quiet: true
      vars:
        said: "refuse the login: invalid username-password pair{{ '' if deployment == 'old' else ' or user is disabled' }}"
        expected: >-
          {{ second }} (the master) would fail to replicate from a new master with its own masteruser and masterauth
          ({{ nodes[0] }}, {{ nodes[2] }} {{ said }})

    - name: Give it back
      ansible.builtin.raw: "{{ (on_master + [node_password]) | map('quote') | join(' ') }}"
      register: gave
      changed_when: true
      failed_when: gave.stdout_lines != ['OK']

- name: See that nothing was changed
  hosts: all:!localhost
  tasks:
    - name: Read the state again
      ansible.builtin.import_tasks: ../shared/tasks/state.yml

    - name: It is what it was
      ansible.builtin.assert:
        that: state.stdout == before
        fail_msg: "{{ before.splitlines() | symmetric_difference(state.stdout_lines) }}"
        quiet: true

- name: Move a master as an operator does who wants to see everything
  hosts: on_all[0]
  vars:
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    results: "{{ lookup('ansible.builtin.env', 'LAB_RESULTS') }}/passwords"
    wrong: wrong-Zu4kRn
    runs:
      - name: with passwords from a file, as from a vault
        file: {redis_password: "{{ node_password }}", sentinel_password: "{{ sentinel_password }}"}
        environment: {}
        ends: 0
        says: "'outcome': 'switched'|outcome: switched|\"outcome\": \"switched\""
      - name: with a wrong password from the environment
        file: {}
        environment: {REDIS_PASSWORD: "{{ wrong }}", REDIS_SENTINEL_PASSWORD: "{{ sentinel_password }}"}
        ends: 2
        says: refuses? the login
      - name: with a wrong password for Sentinel from a file
        file: {redis_password: "{{ node_password }}", sentinel_password: "{{ wrong }}"}
        environment: {}
        ends: 2
        says: refuses? the login
  tasks:
    - name: Write the variables
      ansible.builtin.raw: >-
        umask 077; mkdir -p {{ results }} &&
        printf '%s' {{ item.file | combine(common) | to_json | quote }} >{{ (results ~ '/' ~ item.name ~ '.json') | quote }}
      changed_when: true
      no_log: true
      loop: "{{ runs }}"
      vars:
        common:
          sentinels: "{{ sentinels }}"
          master_name: "{{ master_name }}"
          report_directory: "{{ results }}/report"
          redis_ha_python_interpreter: "{{ ansible_playbook_python }}"

    - name: Begin to write
      ansible.builtin.import_tasks: ../shared/tasks/load_started.yml

    - name: Run the playbook, and let it say all that it can
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python | dirname }}/ansible-playbook", -vvv, redis_ha.sentinel.failover, -e, "@{{ results }}/{{ item.name }}.json"]
      # Newer versions of Ansible show a module's arguments only with this setting.
      environment: "{{ item.environment | combine({'ANSIBLE_INJECT_INVOCATION': 'true'}) }}"
      register: said
      changed_when: true
      failed_when: said.rc != item.ends or said.stdout is not search(item.says)
      # This task has the passwords, so nothing of it is shown. A later task looks at what it printed.
      no_log: true
      loop: "{{ runs }}"
      loop_control:
        label: "{{ item.name }}"

    - name: Ask who is the master now
      redis_ha.sentinel.topology_info:
        sentinels: "{{ sentinels }}"
        master_name: "{{ master_name }}"
        redis_password: "{{ node_password }}"
        sentinel_password: "{{ sentinel_password }}"
      register: there

    - name: End the writing
      ansible.builtin.import_tasks: ../shared/tasks/load_stopped.yml
      vars:
        load_name: passwords, everything shown
        load_master: "{{ there.masters[master_name].master }}"

    - name: Find the reports
      ansible.builtin.find:
        paths: "{{ results }}/report"
        contains: "({{ [node_password, sentinel_password, wrong] | join('|') }})"
        read_whole_file: true
      register: telling

    - name: No password is anywhere
      ansible.builtin.assert:
        that:
          - telling.examined >= 6
          - telling.matched == 0
          - printed is search('sentinel_password\W+(VALUE_SPECIFIED_IN_NO_LOG_PARAMETER|REDACTED)')
          - node_password not in printed
          - sentinel_password not in printed
          - wrong not in printed
        quiet: true
      vars:
        printed: "{{ said.results | map(attribute='stdout') | join ~ said.results | map(attribute='stderr') | join }}"
