# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Write the history
  ansible.builtin.import_tasks: ../../window/tasks/history.yml
  vars:
    __window: "{{ __failover_window }}"
    __window_moves: "{{ [failover_result | combine({'name': __failover_options.master_name})] }}"
