# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Write the report
  when: __failover_options.report
  block:
    - name: Report
      ansible.builtin.import_role:
        name: redis_ha.sentinel.report
      vars:
        report_master_name: "{{ __failover_options.master_name }}"
        __report_instead: "{{ __failover_guard.report }}"
        report_result: "{{ failover_result }}"
        report_before: "{{ __failover_course.seen_before }}"
        report_after: "{{ __failover_course.seen_after }}"
        report_failure: "{{ failover_failure.msg | default('') }}"
        report_run_once: "{{ failover_run_once }}"
  rescue:
    - name: Note that there is no report
      ansible.builtin.set_fact:
        __failover_unwritten: "{{ __failover_came }}. Its report could not be written: {{ ansible_failed_result.msg | default('it is not known why', true) }}"

- name: Write the history, and run the operator's own tasks
  ansible.builtin.include_tasks: "{{ __failover_stage }}.yml"
  loop: "{{ __failover_course.own_tasks }}"
  loop_control:
    loop_var: __failover_stage
  vars:
    __failover_failed: "{{ failover_failure | length > 0 }}"

- name: Hand the result on
  ansible.builtin.set_stats:
    data:
      redis_ha_failover: "{{ failover_result | redis_ha.sentinel.failover_summary(__failover_options.master_name, report_files) }}"
    # With aggregate, Ansible would join the results of two runs into one text.
    aggregate: false
    per_host: "{{ not failover_run_once | redis_ha.sentinel.switch }}"
  when: __failover_options.set_stats

- name: Say what came of it
  redis_ha.sentinel.say:
    lines: "{{ [] if __failover_told else failover_result | redis_ha.sentinel.failover_lines(__failover_options.master_name, report_headline, report_files) }}"
    failure: "{{ __failover_told }}"
