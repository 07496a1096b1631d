# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Write the files
  redis_ha.sentinel.write_moves_report:
    verdict: "{{ __report_verdict }}"
    title: "{{ __report_instead.title | default(report_title) }}"
    operator: "{{ __report_instead.operator | default(report_operator) or __report_user }}"
    job: "{{ __report_instead.job | default(report_job) or __report_awx_job }}"
    directory: "{{ __report_instead.directory | default(report_directory) }}"
    name: "{{ __report_name | default(__report_instead.name | default(report_name)) }}"
    name_ends_with_host: "{{ __report_name is defined }}"
    host: "{{ __report_host }}"
    formats: "{{ __report_instead.formats | default(report_formats) }}"
  register: __report_written

- name: Tell where the files are
  ansible.builtin.set_fact:
    report_files: "{{ __report_written.files }}"
    report_headline: "{{ __report_written.headline }}"
