# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Run the operator's own tasks after a success
  block:
    - name: Run the operator's own tasks after
      ansible.builtin.include_tasks: "{{ __failover_options.after_tasks }}"
  rescue:
    - name: Work out the result after their failure
      redis_ha.sentinel.keep:
        value: "{{ __failover_course.result }}"
      vars:
        __failover_failed: true
        __failover_own_tasks: true
      register: failover_result
