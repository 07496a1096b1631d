# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# This task never fails, even if the module is killed and returns nothing. The role decides by the result what comes
# next, and reports a failure once, at the end.
- name: "{{ (__failover_guard.check_mode or __failover_plan_only | default(false)) | ternary('Plan the move', 'Move the master') }}"
  redis_ha.sentinel.failover:
    master_name: "{{ __failover_options.master_name }}"
    target: "{{ __failover_target | default(omit, true) }}"
    # Never omitted: up to ansible-core 2.18 that would bring back a module default that the role has dropped.
    avoid: "{{ __failover_options.avoid }}"
    expected_master: "{{ __failover_expected_master | default(omit, true) }}"
    save_roles: "{{ __failover_options.save_roles | default(omit, true) }}"
  # Overrides the check mode that the task would inherit from the play.
  check_mode: "{{ __failover_guard.check_mode or __failover_plan_only | default(false) }}"
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  vars:
    __redis_ha_move_options: "{{ __failover_guard.move }}"
    __redis_ha_only_events: true
    # If the module ends without a known outcome, the action runs it once more. This tells it whether the master has
    # moved.
    __redis_ha_before_the_move: "{{ __failover_before }}"
  register: __failover_move
  changed_when: (__failover_move.changed | default(false)) and not __failover_plan_only | default(false)
  failed_when: false
  ignore_errors: true
  ignore_unreachable: true
