# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Make the inner network
  import_playbook: ../shared/inner_network.yml

- name: Make the deployment
  import_playbook: ../shared/prepare.yml

- name: Let the servers be reached from outside
  hosts: nat
  tasks:
    - name: Pass two ports on to them
      ansible.builtin.raw: |
        set -eu
        pass() { iptables -t nat -A PREROUTING -d {{ address }} -p tcp --dport $1 -j DNAT --to-destination $2; }
        pass {{ outer_node_port }} {{ inner_address }}:{{ node_port }}
        pass {{ outer_sentinel_port }} {{ inner_address }}:{{ sentinel_port }}
      changed_when: true
