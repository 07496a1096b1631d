# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Run the hook for a failure
  block:
    - name: Run failover_failure_tasks
      ansible.builtin.include_tasks: "{{ __failover_options.failure_tasks }}"
  rescue:
    - name: Note that they have failed as well
      ansible.builtin.set_fact:
        __failover_unwritten: "{{ [__failover_unwritten, __failover_nobody_called] | select | join('\n') }}"
      vars:
        __failover_nobody_called: "Besides, failover_failure_tasks have failed: {{ ansible_failed_result.msg | default('it is not known why', true) }}"
