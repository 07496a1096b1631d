# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: See that the master was moved once
  hosts: acl
  tasks:
    - name: Compare what redis-cli says with what our own module says
      ansible.builtin.import_tasks: ../shared/tasks/one_master.yml

    - name: It is the one to which it was moved
      ansible.builtin.assert:
        that: seen_master == hostvars['acl-2'].address ~ ':' ~ node_port
        quiet: true

    - name: See that everybody may do again what the next move takes
      ansible.builtin.include_role:
        name: redis_ha.sentinel.precheck
      vars:
        redis_ha_redis_username: watcher
        precheck_min_fit_replicas: 2

    - name: It was looked at, and is known
      ansible.builtin.assert:
        that: looks | select('match', 'not known') == []
        quiet: true
      vars:
        looks: "{{ precheck_result.checks | selectattr('name', 'in', ['sentinel_user', 'replication_login']) | map(attribute='detail') }}"
