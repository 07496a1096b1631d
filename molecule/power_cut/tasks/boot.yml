# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Switches a host on, runs `before_start` there, and starts its servers from their files.
---
- name: Switch the host on
  ansible.builtin.raw: docker start {{ container }}
  changed_when: true
  delegate_to: localhost
  vars:
    ansible_connection: local

- name: Start the node and the Sentinel
  ansible.builtin.raw: |
    set -eu
    {{ before_start }}
    runuser -u redis -- redis-server /etc/redis/node.conf
    runuser -u redis -- redis-server /etc/redis/sentinel.conf --sentinel
    timeout 60 sh -c 'until redis-cli PING | grep -q PONG && redis-cli -p {{ sentinel_port }} PING | grep -q PONG; do sleep 0.2; done'
  changed_when: true
