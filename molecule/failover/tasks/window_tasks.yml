# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Begin to write
  ansible.builtin.import_tasks: ../../shared/tasks/load_started.yml

- name: Check, move, check, report
  ansible.builtin.include_role:
    name: redis_ha.sentinel.failover

- name: End the writing
  ansible.builtin.import_tasks: ../../shared/tasks/load_stopped.yml
  vars:
    load_name: failover
    load_master: "{{ failover_result.new_master.host }}:{{ failover_result.new_master.port }}"
    load_moves: ["{{ failover_result }}"]
    load_longest_gap_s: "{{ longest_gap_s }}"

- name: It was moved
  ansible.builtin.assert:
    that:
      - failover_result.outcome == 'switched'
      - failover_result.promotion == 'program' or failover_result.promotion_reason is search(host_too_slow)
    quiet: true
