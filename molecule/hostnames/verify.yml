# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: See that the masters were moved
  hosts: all
  tasks:
    - name: Compare what redis-cli says with what our own module says
      ansible.builtin.import_tasks: ../shared/tasks/one_master.yml

    - name: Ask a Sentinel for all that it knows
      ansible.builtin.raw: for rows in REPLICAS SENTINELS; do {{ sentinel_cli | join(' ') }} SENTINEL $rows {{ master_name }}; echo --; done
      register: known
      changed_when: false

    - name: It knows everybody once, by the one name or address
      ansible.builtin.assert:
        that:
          - replicas | select('in', called) | length == 4
          - replicas | select('equalto', 'name') | length == 2
          - others | select('in', called) | length == 2
          - others | select('equalto', 'name') | length == 2
        fail_msg: "{{ known.stdout }}"
        quiet: true
      vars:
        # The row of a replica has two of these hosts: its own and that of its master.
        replicas: "{{ known.stdout.split('--')[0].splitlines() }}"
        others: "{{ known.stdout.split('--')[1].splitlines() }}"
        called: "{{ deployment_hosts | map('extract', hostvars, 'node_host') }}"
