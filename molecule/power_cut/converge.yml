# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Leave snapshots of different ages
  hosts: power
  serial: 1
  tasks:
    - name: Write to the master, and save on this host
      ansible.builtin.raw: |
        set -eu
        seq {{ saved_keys }} | sed 's/.*/SET key:& &/' | redis-cli -h {{ first_node_host }} >/dev/null
        timeout 60 sh -c 'until [ "$(redis-cli DBSIZE)" = {{ saved_keys }} ]; do sleep 0.2; done'
        redis-cli SAVE | grep -qx OK
      changed_when: true

- name: Cut the power, and recover without the master's host
  hosts: power
  vars:
    inventory_source: "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/power_cut.ini"
  tasks:
    - name: Cut the power of every host
      ansible.builtin.raw: docker kill {{ container }}
      changed_when: true
      delegate_to: localhost
      vars:
        ansible_connection: local

    - name: Start the hosts of the replicas
      ansible.builtin.import_tasks: tasks/boot.yml
      when: inventory_hostname != first_host
      vars:
        before_start: "{{ 'sed -i /^replicaof/d /etc/redis/node.conf' if inventory_hostname == 'power-2' else '' }}"

    - name: Write the operator's inventory
      ansible.builtin.raw: >-
        printf '%s\n' '[redis]' {% for host in groups['power'] %}'{{ host }} ansible_host={{ hostvars[host].address }}' {% endfor %}>{{ inventory_source }}
      changed_when: true
      delegate_to: localhost
      when: inventory_hostname == first_host
      vars:
        ansible_connection: local

    - name: Run the playbook recover
      ansible.builtin.import_tasks: ../shared/tasks/ansible.yml
      when: inventory_hostname == first_host
      vars:
        playbook: redis_ha.sentinel.recover
        extra:
          sentinels: "{{ sentinels }}"
          nodes: redis
          # Both replicas have only their files, so the host that is off may have far more.
          accept_loss: true

    - name: The newest node is the master, and the result names the host that is off
      ansible.builtin.assert:
        that:
          - hostvars['power-3'].address ~ ':6379 (power-3) is the master' in operated.stdout
          - address ~ ':6379 (' ~ inventory_hostname ~ ') does not answer. Before it starts' in operated.stdout
          - "'Acknowledged writes may be lost' in operated.stdout"
        fail_msg: "{{ operated.stdout }}"
        quiet: true
      when: inventory_hostname == first_host

    - name: Start the old master's host as the result advises
      ansible.builtin.import_tasks: tasks/boot.yml
      when: inventory_hostname == first_host
      vars:
        before_start: echo {{ operated.stdout | regex_search('replicaof [0-9.]+ [0-9]+') }} >>/etc/redis/node.conf
