# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# This task never fails. The role decides by the module's result what comes next, and reports a failure once, at the end.
- name: "{{ (__drain_guard.check_mode or __drain_plan_only) | ternary(__drain_task | default('Plan the moves'), 'Move the masters') }}"
  redis_ha.sentinel.drain:
    hosts: "{{ __drain_options.hosts }}"
    avoid: "{{ __drain_options.avoid }}"
    prefer: "{{ __drain_options.prefer }}"
    master_names: "{{ [] if __drain_all | default(false) else __drain_options.master_names }}"
    targets: "{{ __drain_options.targets }}"
    max_parallel: "{{ __drain_options.max_parallel }}"
    stop_on_failure: "{{ __drain_options.stop_on_failure }}"
    min_sentinels: "{{ __drain_options.min_sentinels | default(omit, true) }}"
    strategy: "{{ __drain_options.strategy }}"
    promotion: "{{ __drain_options.promotion }}"
    accept_loss: "{{ __drain_options.accept_loss }}"
    not_after: "{{ __drain_options.not_after | default(omit, true) }}"
    max_lag_bytes: "{{ __drain_options.max_lag_bytes }}"
    catch_up_timeout: "{{ __drain_options.catch_up_timeout }}"
    timeout: "{{ __drain_options.timeout }}"
    waivers: "{{ __drain_options.waivers }}"
    rewrite_config: "{{ __drain_options.rewrite_config }}"
    disconnect_clients: "{{ __drain_options.disconnect_clients }}"
  # This replaces what the task would inherit.
  check_mode: "{{ __drain_guard.check_mode or __drain_plan_only }}"
  delegate_to: "{{ drain_delegate_to }}"
  become: false
  vars:
    ansible_python_interpreter: "{{ drain_python_interpreter }}"
  register: __drain_module
  changed_when: (__drain_module.changed | default(false)) and not __drain_plan_only
  failed_when: false
  # The role runs once for all hosts. Without ignore_errors, Ansible would end the block if the host of the module is lost.
  ignore_errors: true
  ignore_unreachable: true
