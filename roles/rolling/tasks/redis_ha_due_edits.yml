# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Make the calls that the steps have asked for
  ansible.builtin.import_tasks: redis_ha_edits.yml
  vars:
    __rolling_calls: "{{ __rolling_visit.calls }}"
    __rolling_action: "{{ __rolling_visit.calls[0].action | default('put_back' if __rolling_visit.stop else 'copy') }}"
  run_once: true
