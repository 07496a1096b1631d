# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Opens the window. Each role that is run for the checks or the report leaves its results in variables of its own.
- name: Reset the results of checks and reports # noqa: var-naming[no-role-prefix]
  ansible.builtin.set_fact:
    precheck_result: {}
    postcheck_result: {}
    postcheck_wait: {}
    postcheck_marker_result: {changed: false, skipped: true}
    report_files: {}
    report_headline: ""
    __window_answer: {}
    __window_confirmed: {}
