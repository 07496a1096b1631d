# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Follows the steps with what is due: a stop, a hook, more steps, or at last the maintenance. Ansible prints each task
# that it skips, so one include chooses among them.
- name: Choose the next step for the host
  ansible.builtin.include_tasks: "{{ __rolling_next_file }}"
  vars:
    __rolling_stage: "{{ 'maintenance' if __rolling_next == 'maintenance' else __rolling_phase }}"
  when: __rolling_next != 'nothing'
