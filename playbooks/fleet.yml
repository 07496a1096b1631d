# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# ansible-playbook redis_ha.sentinel.fleet -i deployments.yml -e fleet_role=failover
- name: Act on many deployments, and write one report
  # Without a host, Ansible would skip the play and end green. So some host has to say that there is no deployment.
  hosts: >-
    {{ fleet_hosts | default('deployments', true) if query('ansible.builtin.inventory_hostnames', fleet_hosts | default('deployments', true))
       else 'all:localhost' }}
  gather_facts: false
  # Another strategy, which ansible.cfg may set, ignores run_once and max_fail_percentage.
  strategy: ansible.builtin.linear
  serial: "{{ [fleet_serial | default('100%', true)] | flatten | join(',') | redis_ha.sentinel.name_list }}"
  # If a deployment fails, no further batch begins.
  max_fail_percentage: 0
  vars_files:
    - vars/options.yml
    - vars/failover.yml
    - vars/drain.yml
  vars:
    redis_ha_playbook: fleet
  tasks:
    - name: Refuse an inventory without deployments
      ansible.builtin.fail:
        msg: >-
          Nothing was asked of any server: no host of the inventory matches {{ fleet_hosts | default('deployments', true) | redis_ha.sentinel.printable }}.
          Name the inventory with -i, see that it parses (the warnings above say if not), and put each deployment into the group deployments,
          or name another group in fleet_hosts.
      when: not query('ansible.builtin.inventory_hostnames', fleet_hosts | default('deployments', true))

    - name: Act on each, report on all
      ansible.builtin.import_role:
        name: redis_ha.sentinel.fleet
