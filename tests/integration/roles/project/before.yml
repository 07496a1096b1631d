# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: "Own task: note the plan"
  ansible.builtin.debug:
    msg: "{{ failover_plan.old_master.port }} to {{ failover_plan.new_master.port }}"
