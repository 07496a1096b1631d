# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Show what is refused
  hosts: far:disk:unresolved:lost
  vars:
    redis_ha_run_once: false
    redis_ha_connect_timeout: "{{ states[round].connect_timeout | default(2) }}"
    drives: "{{ inventory_hostname == first_host }}"
  tasks:
    - name: Break, refuse, fix, be content
      ansible.builtin.include_tasks: tasks/refused.yml
      loop: [0, 1, 2]
      loop_control:
        loop_var: round
