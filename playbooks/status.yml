# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# ansible-playbook redis_ha.sentinel.status -e sentinels=192.0.2.11:26379
- name: Show masters, replicas and Sentinels, and their health
  hosts: localhost
  gather_facts: false
  become: false
  vars_files:
    - vars/options.yml
    - vars/status.yml
  vars:
    redis_ha_playbook: status
    # A localhost of the inventory would use the system's Python, which may lack redis-py.
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  module_defaults:
    group/redis_ha.sentinel.all: "{{ lookup('redis_ha.sentinel.connection_options') }}"
  tasks:
    - name: Refuse unknown variables
      redis_ha.sentinel.guard:
        playbook: status
        connection: true

    - name: Ask every Sentinel and every node
      redis_ha.sentinel.status_info:
        master_name: "{{ redis_ha_master_name | default(omit, true) }}"
        min_sentinels: "{{ redis_ha_min_sentinels if redis_ha_min_sentinels | string != '0' else omit }}"
        max_lag_bytes: "{{ redis_ha_max_lag_bytes }}"
        fail_on: "{{ redis_ha_fail_on }}"
      delegate_to: localhost
      register: __status_found
      # With fail_on the last task fails instead, when the result is exported.
      failed_when: __status_found.masters is not defined

    - name: Export the result
      ansible.builtin.set_stats:
        data:
          redis_ha_status:
            masters: "{{ dict(__status_found.masters.keys() | zip(__status_found.masters.values() | map(attribute='master'))) }}"
            healthy: "{{ __status_found.masters | dict2items | rejectattr('value.status', 'eq', 'critical') | map(attribute='key') }}"
            unhealthy: "{{ __status_found.masters | dict2items | selectattr('value.status', 'eq', 'critical') | map(attribute='key') }}"
        aggregate: false
      run_once: true

    - name: Fail as fail_on says
      ansible.builtin.fail:
        msg: "{{ __status_found.msg }}"
      when: __status_found.error is defined
