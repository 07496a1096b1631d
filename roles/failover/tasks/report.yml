# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Write the report
  block:
    - name: Report
      ansible.builtin.import_role:
        name: redis_ha.sentinel.report
      vars:
        report_master_name: "{{ __failover_options.master_name }}"
        __report_instead: "{{ __failover_guard.report }}"
        report_result: "{{ failover_result }}"
        report_before: "{{ __failover_flow.seen_before }}"
        report_after: "{{ __failover_flow.seen_after }}"
        report_failure: "{{ failover_failure.msg | default('') }}"
        report_run_once: "{{ failover_run_once }}"
  rescue:
    - name: Note that there is no report
      ansible.builtin.set_fact:
        __failover_unwritten: >-
          {{ __failover_headline }}. Its report could not be written: {{ ansible_failed_result.msg | default('it is not known why', true) }}
