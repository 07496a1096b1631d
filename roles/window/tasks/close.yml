# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Ends a run that may move many masters. __window has what was asked for and what was seen; the filter makes the verdict of it.
- name: Work out the verdict
  redis_ha.sentinel.keep:
    value: "{{ __window | redis_ha.sentinel.window_verdict }}"
  register: __window_verdict

- name: Write the report
  when: __window.report
  block:
    - name: Report
      ansible.builtin.import_role:
        name: redis_ha.sentinel.report
        tasks_from: moves
      vars:
        __report_verdict: "{{ __window_verdict }}"
        __report_instead: "{{ __window.report_instead }}"
        __report_host: "{{ __window.deployment }}"
  rescue:
    - name: Keep why there is no report
      redis_ha.sentinel.keep:
        value: "{{ ansible_failed_result }}"
      register: __window_report

- name: Write the history
  ansible.builtin.import_tasks: history.yml
  vars:
    __window_moves: "{{ __window_verdict.history }}"
  when:
    - __window.history_file | length > 0
    - not __window.check_mode

- name: Say what came of it
  redis_ha.sentinel.say:
    lines: "{{ __window_end.lines }}"
    failure: "{{ __window_end.failure }}"
  vars:
    __window_folder: "{{ __window.report_instead.directory | default(report_directory | default('')) }}"
    __window_end: "{{ __window_verdict | redis_ha.sentinel.window_end(report_files, __window_report, __window_history, __window_folder) }}"
