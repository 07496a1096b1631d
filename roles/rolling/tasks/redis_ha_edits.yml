# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Make the calls that the last step has asked for
  ansible.builtin.import_tasks: ../../window/tasks/redis_ha_edits.yml
  vars:
    __window_calls: "{{ __rolling_calls }}"
    __window_edit_name: "{{ __rolling_edit_names[__rolling_action] }}"
