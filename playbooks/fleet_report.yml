# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Combine the results of sliced AWX jobs into one report.
#
# Run it as the last node of a workflow, with the whole inventory and without a limit. It reads the artifacts that the
# `fleet` jobs exported. It fails if a deployment failed, may have lost writes, has something left to do, or was never
# started. The variables of the role `report` say where its report goes.
#
# ansible-playbook redis_ha.sentinel.fleet_report -i deployments.yml -e @artifacts.json
- name: Follow --limit
  hosts: "{{ query('redis_ha.sentinel.play_hosts', 'all') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  vars: &variables
    redis_ha_playbook: fleet_report
    __fleet_names: "{{ query('ansible.builtin.varnames', '^redis_ha_fleet_of_') }}"
  tasks:
    - name: Read the inventory
      ansible.builtin.import_tasks: tasks/redis_ha_select.yml

- name: Write one report on many deployments
  hosts: "{{ query('redis_ha.sentinel.play_hosts') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  vars: *variables
  tasks:
    - name: Check the variables
      redis_ha.sentinel.guard:
        role: fleet
        playbook: fleet_report
      register: __fleet_guard

    - name: Write the combined report
      ansible.builtin.import_role:
        name: redis_ha.sentinel.report
        tasks_from: fleet
        rolespec_validate: false # The task that writes the report checks the variables.
      vars:
        __report_instead: "{{ __fleet_guard.report }}"
        report_fleet_entries: "{{ query('ansible.builtin.vars', *__fleet_names) }}"
        report_fleet_expected: >-
          {{ query('ansible.builtin.inventory_hostnames', fleet_hosts) if fleet_hosts | default('') else groups.deployments | default([]) }}

    - name: Fail if a deployment is not done
      ansible.builtin.fail:
        msg: "{{ report_headline }}"
      when: not __report_written.done
