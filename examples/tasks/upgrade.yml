# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# What patch.yml does on each host, after rolling maintenance has moved the master away.
---
- name: Patch the host
  become: true
  block:
    - name: Upgrade the packages
      ansible.builtin.include_tasks: packages/{{ redis_os_family }}.yml
      vars:
        install_upgrades: true

    - name: Let systemd read the packages' new units
      ansible.builtin.systemd_service:
        daemon_reload: true
      when: ansible_facts.service_mgr | default('') == 'systemd'

    - name: Reboot
      ansible.builtin.reboot:
      when: needs_reboot

    # Without a reboot, the servers would keep running with the old libraries.
    - name: Restart the node
      ansible.builtin.import_tasks: restart_node.yml
      when: has_node and not needs_reboot

    - name: Restart the Sentinel
      ansible.builtin.service:
        name: "{{ service_names.sentinel }}"
        state: restarted
      when: has_sentinel and not needs_reboot
