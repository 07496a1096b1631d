# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Run the hook for a success
  block:
    - name: Run failover_after_tasks
      ansible.builtin.include_tasks: "{{ __failover_options.after_tasks }}"
  rescue:
    - name: Work out the result after their failure
      redis_ha.sentinel.keep:
        value: "{{ __failover_flow.result }}"
      vars:
        __failover_failed: true
        __failover_hook_failed: true
      register: failover_result
