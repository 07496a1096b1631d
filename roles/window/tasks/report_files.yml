# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Save the location of the report # noqa: var-naming[no-role-prefix]
  ansible.builtin.set_fact:
    report_files: "{{ __window_end.files }}"
    report_headline: "{{ __window_end.headline }}"
