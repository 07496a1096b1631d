# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Write the history
  ansible.builtin.import_tasks: ../../window/tasks/history.yml
  vars:
    __window: "{{ __failover_window }}"
    __window_moves: "{{ [failover_result | combine({'name': __failover_options.master_name})] }}"
  when: __failover_options.history_file | length > 0

# This comes first, because a failure of the next hook changes the result, and only one of the two may run.
- name: Run the hook for a failure
  ansible.builtin.include_tasks: hook_failure.yml
  when:
    - __failover_options.failure_tasks | length > 0
    - failover_failure | length > 0

- name: Run the hook for a success
  ansible.builtin.include_tasks: hook_after.yml
  when:
    - __failover_options.after_tasks | length > 0
    - failover_failure | length == 0
