# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The module has not seen every replica follow the new master.
- name: Run the module once more
  ansible.builtin.include_tasks: retry.yml
  when: __failover_flow.needs.retry

- name: Wait for the replicas
  ansible.builtin.include_tasks: wait_for_replicas.yml
  when: __failover_flow.needs.wait_for_replicas

- name: Take a snapshot for the report
  ansible.builtin.import_tasks: snapshot_after.yml
  when: __failover_flow.needs.snapshot_after
