# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Show the plan
  redis_ha.sentinel.say:
    lines: "{{ failover_plan | redis_ha.sentinel.result_lines('failover', __failover_options.master_name, ansible_verbosity == 0) }}"

- name: Ask for confirmation
  ansible.builtin.import_role:
    name: redis_ha.sentinel.window
    tasks_from: redis_ha_confirm
