# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# This task never fails, even if the module is killed and returns nothing. The role decides by the result what comes next, and
# reports a failure once, at the end.
- name: "{{ (__failover_guard.check_mode or __failover_plan_only | default(false)) | ternary('Plan the move', 'Move the master') }}"
  redis_ha.sentinel.failover:
    master_name: "{{ __failover_options.master_name }}"
    target: "{{ __failover_ask.target | default(omit, true) }}"
    avoid: "{{ __failover_ask.avoid | default(omit, true) }}"
    expected_master: "{{ __failover_ask.expected_master | default(omit, true) }}"
  # This replaces what the task would inherit.
  check_mode: "{{ __failover_guard.check_mode or __failover_plan_only | default(false) }}"
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  vars:
    __redis_ha_move_options: "{{ __failover_guard.move }}"
    __redis_ha_only_events: true
  register: __failover_move
  changed_when: (__failover_move.changed | default(false)) and not __failover_plan_only | default(false)
  failed_when: false
  # The role runs once for all hosts. Without ignore_errors, Ansible would end the block if the host of the module is lost.
  ignore_errors: true
  ignore_unreachable: true
