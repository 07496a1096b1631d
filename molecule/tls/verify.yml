# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: See that the master was moved once
  hosts: tls
  tasks:
    - name: Compare what redis-cli says with what our own module says
      ansible.builtin.import_tasks: ../shared/tasks/one_master.yml

    - name: It is the one to which it was moved
      ansible.builtin.assert:
        that: seen_master == hostvars['tls-2'].address ~ ':' ~ node_port
        quiet: true

    - name: Knock without TLS
      ansible.builtin.raw: for port in {{ node_port }} {{ sentinel_port }}; do redis-cli -p $port PING && echo let in; done 2>&1; echo knocked
      register: knocked
      changed_when: false
      failed_when: "'knocked' not in knocked.stdout or 'PONG' in knocked.stdout or 'let in' in knocked.stdout"

    - name: See that everything is as it should be for the next move
      ansible.builtin.include_role:
        name: redis_ha.sentinel.precheck
      vars:
        precheck_min_fit_replicas: 2
        # The Sentinel that was started last needs some seconds to hear the hello of the others.
        precheck_patience: 30
