# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# This task never fails. The role says at its end what could not be written, after it has said what became of the masters.
- name: Add to the history
  redis_ha.sentinel.write_history:
    file: "{{ __window.history_file }}"
    role: "{{ __window.role }}"
    deployment: "{{ __window.deployment }}"
    moves: "{{ __window_moves }}"
    report_files: "{{ report_files | default({}) }}"
  register: __window_history
