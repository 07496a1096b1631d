# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Brings back a node that is down, as a replica. Its file may still say that it is the master.
---
- name: Find the master
  ansible.builtin.import_tasks: master.yml

- name: Make the node follow it
  ansible.builtin.lineinfile:
    path: "{{ redis_conf }}"
    regexp: ^(replicaof|slaveof)\s
    line: replicaof {{ present_master }}
  diff: false

# The node may need a fixed package to start. The rolling upgrade then restarts a Sentinel that runs the old program.
- name: Upgrade the node's package
  ansible.builtin.package:
    name: "{{ service_names.node }}"
    state: latest # noqa: package-latest - this is an upgrade
    update_cache: true
  environment:
    SYSTEMD_OFFLINE: "1" # Keeps the package from restarting its services.

# After several failed starts, systemd refuses further ones for a while.
- name: Let systemd forget the failed starts
  ansible.builtin.command: systemctl reset-failed {{ service_names.node }}
  changed_when: false
  failed_when: false # The host may have no systemd.

- name: Start the node
  ansible.builtin.import_tasks: restart_node.yml

- name: Wait until it is in sync
  ansible.builtin.include_role:
    name: redis_ha.sentinel.postcheck
