# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Checks with redis-cli, which knows nothing of the collection, that `seen_master` (host:port) is the master of a deployment, that all other nodes
# follow it, that every Sentinel reports it, and that nothing is left of a failover. Runs on every host of the deployment.
---
- name: Ask node and Sentinel for role and master, and for what a failover may leave, in memory and in the file
  ansible.builtin.raw: |
    set -eu
    node() { {{ node_cli | map('quote') | join(' ') }} "$@"; }
    sentinel() { {{ sentinel_cli | map('quote') | join(' ') }} "$@"; }
    node ROLE | sed -n 1,4p
    echo --
    for setting in replica-priority min-replicas-to-write min-replicas-max-lag; do node CONFIG GET $setting; done
    grep -E '^(replica|slave)-priority 1[0-9]{9}|^min-(replicas|slaves)-[a-z-]+ [12][0-9]{9}' /etc/redis/node.conf || [ $? = 1 ]
    echo --
    for try in $(seq 100); do
      named=$(sentinel SENTINEL GET-MASTER-ADDR-BY-NAME {{ master_name }} | paste -sd:)
      [ "$named" != "{{ seen_master }}" ] || break
      sleep 0.2
    done
    echo "$named"
  register: seen
  changed_when: false

- name: They say what they should
  ansible.builtin.assert:
    that:
      - role[0] == ('master' if node_host ~ ':' ~ node_port == seen_master else 'slave')
      - node_host ~ ':' ~ node_port == seen_master or role[1:4] == seen_master.split(':') + ['connected']
      - settings == 'replica-priority 100 min-replicas-to-write 0 min-replicas-max-lag 10'
      - parts[2].strip() == seen_master
    fail_msg: "{{ seen.stdout }}{{ seen.stderr }}"
    quiet: true
  vars:
    parts: "{{ seen.stdout.split('\n--\n') }}"
    role: "{{ parts[0].splitlines() }}"
    settings: "{{ parts[1].splitlines() | join(' ') }}"
