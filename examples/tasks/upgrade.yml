# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# What patch.yml does on each host, after rolling maintenance has moved the master away.
---
- name: Patch the host
  become: true
  block:
    - name: Note when the upgrade begins
      ansible.builtin.command: date +%s
      register: upgrade_began
      changed_when: false

    - name: Upgrade the packages
      ansible.builtin.include_tasks: packages/{{ redis_os_family }}.yml
      vars:
        install_upgrades: true

    # needrestart may have restarted a server already. If it is a node, it cannot stop while it writes its append-only file.
    - name: Find the servers that have restarted on the new programs
      ansible.builtin.shell: |
        for pid in $(pgrep -f '^[^ ]*{{ redis_flavor }}-{{ item.program }} [^ ]*:{{ item.port }}'); do
          [ "$(ps -o etimes= -p "$pid")" -le $(($(date +%s) - {{ upgrade_began.stdout | int }})) ] || continue
          while pgrep -P "$pid" -f aof-rewrite >/dev/null; do sleep 1; done
          grep -q 'r-xp.*(deleted)' "/proc/$pid/maps" || echo current
        done
      loop:
        - {program: server, port: "{{ ports.node }}"}
        - {program: sentinel, port: "{{ ports.sentinel }}"}
      register: new_servers
      changed_when: false
      timeout: 3600

    - name: Reboot
      ansible.builtin.reboot:
      when: needs_reboot

    # Without a reboot, the servers would keep running with the old libraries.
    - name: Restart the node
      ansible.builtin.import_tasks: restart_node.yml
      when: has_node and not needs_reboot and 'current' not in new_servers.results[0].stdout

    - name: Restart the Sentinel
      ansible.builtin.service:
        name: "{{ service_names.sentinel }}"
        state: restarted
      when: has_sentinel and not needs_reboot and 'current' not in new_servers.results[1].stdout
