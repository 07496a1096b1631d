# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The action close_window has written the report of a window. Unlike register, set_fact can keep a result that says
# "failed".
- name: Save the location of the report, and the result
  ansible.builtin.set_fact:
    report_files: "{{ __window_end.files }}"
    report_headline: "{{ __window_end.headline }}"
    "{{ __window_end.variable }}": "{{ __window_end.result }}"
  no_log: "{{ __redis_ha_guard.hides_results | default(false) }}"
