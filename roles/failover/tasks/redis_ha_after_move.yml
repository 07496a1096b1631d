# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Wait for the replicas
  ansible.builtin.include_tasks: redis_ha_wait_for_replicas.yml
  when: __failover_next.wait_for_replicas

- name: Take a topology snapshot for the report
  ansible.builtin.import_tasks: redis_ha_snapshot_after.yml
  when: __failover_next.snapshot_after

- name: Verify replication
  ansible.builtin.import_role:
    name: redis_ha.sentinel.postcheck
    tasks_from: marker
  vars:
    __postcheck_options: "{{ __failover_guard.postcheck }}"
    __postcheck_were_down: "{{ __failover_next.excused }}"
  when: __failover_next.postcheck
