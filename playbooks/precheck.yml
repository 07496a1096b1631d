# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# ansible-playbook redis_ha.sentinel.precheck -e master_name=mymaster -e sentinels=192.0.2.11:26379
- name: Check whether a master can be moved
  hosts: "{{ 'localhost' if 'localhost' in query('ansible.builtin.inventory_hostnames', ansible_limit | default('localhost')) else 'all' }}"
  gather_facts: false
  vars_files:
    - vars/options.yml
  vars:
    redis_ha_playbook: precheck
    __redis_ha_on_the_controller: true
    # A localhost of the inventory would use the system's Python, which may lack redis-py.
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Check, and export the result
      block:
        - name: Check
          ansible.builtin.import_role:
            name: redis_ha.sentinel.precheck
      always:
        - name: Export the result and the present master
          ansible.builtin.set_stats:
            data:
              redis_ha_precheck:
                master_name: "{{ __precheck_options.master_name }}"
                healthy: "{{ __precheck_failed | length == 0 }}"
                master: "{{ precheck_result.snapshot.master }}"
                failed: "{{ __precheck_failed | map(attribute='name') | unique }}"
                waived: >-
                  {{ precheck_result.checks | selectattr('status', 'equalto', 'critical') | selectattr('name', 'in', __precheck_waivers)
                     | map(attribute='name') | unique }}
                warnings: "{{ precheck_result.checks | selectattr('status', 'equalto', 'warning') | map(attribute='name') | unique }}"
              expected_master: "{{ precheck_result.snapshot.master or '' }}"
            aggregate: false
          run_once: true
          when: precheck_result.checks is defined
