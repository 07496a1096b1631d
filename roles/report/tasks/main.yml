# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Report on the controller
  run_once: "{{ report_run_once | redis_ha.sentinel.switch }}"
  block:
    - name: Write the files
      redis_ha.sentinel.write_report:
        result: "{{ report_result }}"
        before: "{{ report_before }}"
        after: "{{ report_after }}"
        drill: "{{ report_drill }}"
        master_name: "{{ report_master_name }}"
        failure: "{{ report_failure }}"
        title: "{{ __report_instead.title | default(report_title) }}"
        operator: "{{ __report_instead.operator | default(report_operator) or __report_user }}"
        job: "{{ __report_instead.job | default(report_job) or __report_awx_job }}"
        directory: "{{ __report_instead.directory | default(report_directory) }}"
        # A fleet has a report for each deployment, and names them itself.
        name: "{{ __report_name | default(__report_instead.name | default(report_name)) }}"
        name_ends_with_host: "{{ __report_name is defined }}"
        host: "{{ '' if report_run_once | redis_ha.sentinel.switch else inventory_hostname }}"
        formats: "{{ __report_instead.formats | default(report_formats) }}"
      register: __report_written

    - name: Tell where the files are
      ansible.builtin.set_fact:
        report_files: "{{ __report_written.files }}"
        report_headline: "{{ __report_written.headline }}"
