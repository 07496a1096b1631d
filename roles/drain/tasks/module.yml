# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# This task never fails. The role decides by the module's result what comes next, and reports a failure once, at the
# end.
- name: "{{ (__drain_guard.check_mode or __drain_plan_only) | ternary(__drain_task | default('Plan the moves'), 'Move the masters') }}"
  redis_ha.sentinel.drain:
    hosts: "{{ __drain_options.hosts }}"
    avoid: "{{ __drain_options.avoid }}"
    master_names: "{{ [] if __drain_all | default(false) else __drain_options.master_names }}"
    targets: "{{ __drain_options.targets | combine(__window_confirmed.targets | default({})) }}"
    max_parallel: "{{ __drain_options.max_parallel }}"
    stop_on_failure: "{{ __drain_options.stop_on_failure }}"
  # Overrides the check mode that the task would inherit from the play.
  check_mode: "{{ __drain_guard.check_mode or __drain_plan_only }}"
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  vars:
    __redis_ha_move_options: "{{ __drain_guard.move }}"
  register: __drain_module
  changed_when: (__drain_module.changed | default(false)) and not __drain_plan_only
  failed_when: false
  ignore_errors: true
  ignore_unreachable: true
