# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Removes the hosts of a scenario.
---
- name: Remove the hosts
  hosts: all:!masters
  tasks:
    - name: Remove the containers
      ansible.builtin.raw: docker rm --force --volumes {{ ansible_play_hosts_all | map('extract', hostvars, 'container') | join(' ') }} >/dev/null
      changed_when: true
      when: run | length > 0
      run_once: true
      delegate_to: localhost
      vars:
        ansible_connection: local
