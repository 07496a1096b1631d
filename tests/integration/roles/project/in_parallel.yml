# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Each host stands for a deployment of its own
  hosts: all
  gather_facts: false
  tasks:
    - name: Run it
      ansible.builtin.import_role:
        name: redis_ha.sentinel.failover

    - name: Show what came of it
      ansible.builtin.debug:
        msg: "{{ failover_master_name }} {{ failover_result.outcome }} {{ report_files.html }}"
