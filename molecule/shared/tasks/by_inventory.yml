# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Checks the inventory that the plugin makes of a fleet, and that it leads to the hosts. For that it runs fleet_seen.yml with this inventory.
---
- name: Compare the inventory with what redis-cli says
  ansible.builtin.import_tasks: ansible.yml
  vars:
    playbook: "{{ lookup('ansible.builtin.env', 'LAB_ROOT') }}/molecule/shared/fleet_seen.yml"
    extra:
      ports: "{{ dict(groups['masters'] | zip(groups['masters'] | map('extract', hostvars, 'node_port'))) }}"
      sentinel_port: "{{ sentinel_port }}"
