# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: See what every host is, and what the others said whenever a server of it was stopped
  hosts: rolling
  tasks:
    - name: Ask redis-cli for everything
      ansible.builtin.import_tasks: ../shared/tasks/fleet_seen.yml

    - name: Read what the others said
      ansible.builtin.raw: cat /etc/redis/away
      register: away
      changed_when: false

    - name: No server was stopped unless a master, its other replica and two Sentinels were there
      ansible.builtin.assert:
        that:
          - away.stdout_lines | select('match', '(cart|jobs|shop|user):[ ]connected master slave$') | length == 4 * times | int
          - away.stdout_lines | select('match', 'sentinel:[ ]PONG PONG$') | length == sentinel_times | int
          - away.stdout_lines | length == 4 * times | int + sentinel_times | int
        fail_msg: "{{ away.stdout }}"
        quiet: true
      vars:
        # The run that restarts servers stopped before the first host. The upgrade reached every host.
        times: "{{ 1 if inventory_hostname == 'rolling-1' else 2 }}"
        # On rolling-3 that run stopped at the node that did not come back, before the Sentinel's turn.
        sentinel_times: "{{ 2 if inventory_hostname == 'rolling-2' else 1 }}"

    - name: Every server has its new version
      ansible.builtin.assert:
        that:
          - seen_versions.cart is match('redis 8[.]2[.]')
          - seen_versions.shop is match('redis 8[.]2[.]')
          - seen_versions.jobs is match('valkey 8[.]1[.]')
          - seen_versions.user is match('valkey 8[.]1[.]')
          - ('valkey_version:8.1.' in seen.stdout) == (inventory_hostname == 'rolling-3')
          - "'redis_version:8.2.' in seen.stdout or inventory_hostname == 'rolling-3'"
        fail_msg: "{{ seen.stdout }}"
        quiet: true
