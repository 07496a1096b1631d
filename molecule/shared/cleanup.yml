# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Removes the hosts of a scenario.
---
- name: Remove the hosts
  hosts: all:!masters
  tasks:
    # Docker 20.10 can deadlock if two containers leave a network at once. The clean-ups of one run share this lock.
    - name: Remove the containers, one at a time
      ansible.builtin.raw: >-
        echo {{ ansible_play_hosts_all | map('extract', hostvars, 'container') | join(' ') }}
        | flock "$LAB_RESULTS" xargs -n 1 docker rm --force --volumes >/dev/null
      changed_when: true
      when: run | length > 0
      run_once: true
      delegate_to: localhost
      vars:
        ansible_connection: local
