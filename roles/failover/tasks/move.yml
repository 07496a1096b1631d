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
    prefer: "{{ __failover_options.prefer }}"
    min_sentinels: "{{ __failover_options.min_sentinels | default(omit, true) }}"
    expected_master: "{{ __failover_ask.expected_master | default(omit, true) }}"
    strategy: "{{ __failover_options.strategy }}"
    promotion: "{{ __failover_options.promotion }}"
    accept_loss: "{{ __failover_options.accept_loss }}"
    not_after: "{{ __failover_options.not_after | default(omit, true) }}"
    max_lag_bytes: "{{ __failover_options.max_lag_bytes }}"
    catch_up_timeout: "{{ __failover_options.catch_up_timeout }}"
    timeout: "{{ __failover_options.timeout }}"
    waivers: "{{ __failover_options.waivers }}"
    rewrite_config: "{{ __failover_options.rewrite_config }}"
    disconnect_clients: "{{ __failover_options.disconnect_clients }}"
  # This replaces what the task would inherit.
  check_mode: "{{ __failover_guard.check_mode or __failover_plan_only | default(false) }}"
  delegate_to: "{{ failover_delegate_to }}"
  become: false
  vars:
    ansible_python_interpreter: "{{ failover_python_interpreter }}"
    __redis_ha_only_events: true
  register: __failover_move
  changed_when: (__failover_move.changed | default(false)) and not __failover_plan_only | default(false)
  failed_when: false
  # The role runs once for all hosts. Without ignore_errors, Ansible would end the block if the host of the module is lost.
  ignore_errors: true
  ignore_unreachable: true
