# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Starts a node of each master, and a Sentinel, on this host.
---
- name: Configure and start them
  ansible.builtin.raw: |
    {{ lookup('ansible.builtin.template', lookup('ansible.builtin.env', 'LAB_ROOT') ~ '/molecule/shared/templates/fleet.sh.j2') }}
    for service in {{ services | join(' ') }}; do /etc/init.d/$service start; done
  changed_when: true

- name: Wait until they are ready
  ansible.builtin.import_tasks: fleet_ready.yml
