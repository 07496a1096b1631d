# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# ansible-playbook redis_ha.sentinel.rolling_maintenance -i inventory -e sentinels=192.0.2.11:26379 -e rolling_maintenance_tasks=restart
# To maintain some hosts only, use -e rolling_hosts=..., not --limit: the first and the last play run on localhost.
- name: Decide in which order the hosts are taken away
  hosts: "{{ 'localhost' if 'localhost' in query('ansible.builtin.inventory_hostnames', ansible_limit | default('localhost')) else 'all' }}"
  gather_facts: false
  vars_files:
    - vars/options.yml
    - vars/rolling.yml
  vars:
    redis_ha_playbook: rolling_maintenance
    __redis_ha_on_the_controller: true
  tasks:
    - name: Plan
      ansible.builtin.import_role:
        name: redis_ha.sentinel.rolling

# The hosts have variables that localhost does not have.
- name: Check the variables of the hosts before the first one goes
  hosts: redis_ha_rolling_now
  gather_facts: false
  # Another strategy, which ansible.cfg may set, ignores run_once and max_fail_percentage.
  strategy: ansible.builtin.linear
  any_errors_fatal: true
  vars_files:
    - vars/options.yml
    - vars/rolling.yml
  tasks:
    - name: Check the variables
      redis_ha.sentinel.guard:
        role: rolling
        playbook: rolling_maintenance

- name: Take one host after the other away
  hosts: redis_ha_rolling_now
  gather_facts: false
  strategy: ansible.builtin.linear
  order: inventory
  serial: "{{ hostvars['localhost'].rolling_plan.serial | default([1]) }}"
  max_fail_percentage: 0
  vars_files:
    - vars/options.yml
    - vars/rolling.yml
  vars:
    redis_ha_playbook: rolling_maintenance
  tasks:
    - name: Drain, maintain, wait, check
      ansible.builtin.import_role:
        name: redis_ha.sentinel.rolling
        tasks_from: host
      vars:
        # All Sentinels, because the one that the operator named may be on a host that is away.
        redis_ha_sentinels: "{{ hostvars['localhost'].rolling_plan.sentinels }}"

- name: Finish the maintenance
  hosts: localhost
  gather_facts: false
  vars_files:
    - vars/options.yml
    - vars/rolling.yml
  vars:
    redis_ha_playbook: rolling_maintenance
  tasks:
    - name: Give back, and say what came of it
      ansible.builtin.import_role:
        name: redis_ha.sentinel.rolling
        tasks_from: end
