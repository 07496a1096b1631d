# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The action close_window has written the report of a window.
- name: Save the location of the report
  ansible.builtin.set_fact:
    report_files: "{{ __window_end.files }}"
    report_headline: "{{ __window_end.headline }}"
