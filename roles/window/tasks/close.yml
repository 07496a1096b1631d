# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Ends a role's run. The variable __window is the option "window" of the action close_window.
- name: Write the report and the history, and show the result
  redis_ha.sentinel.close_window:
    window: "{{ __window }}"
  register: __window_end

- name: Save the location of the report
  ansible.builtin.import_role:
    name: redis_ha.sentinel.report
    tasks_from: location

- name: Fail if the run has failed
  ansible.builtin.fail:
    msg: "{{ __window_end.failure }}"
  when: __window_end.failure | length > 0
