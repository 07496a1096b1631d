# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Run the pre-check of {{ __precheck_options.master_name | default('') | redis_ha.sentinel.printable }}
  redis_ha.sentinel.health_check:
    master_name: "{{ __precheck_options.master_name }}"
    phase: before
    min_sentinels: "{{ __precheck_options.min_sentinels | default(omit, true) }}"
    min_fit_replicas: "{{ __precheck_options.min_fit_replicas }}"
    max_lag_bytes: "{{ __precheck_options.max_lag_bytes }}"
    max_info_age: "{{ __precheck_options.max_info_age }}"
    max_link_silence: "{{ __precheck_options.max_link_silence }}"
    strategy: "{{ __precheck_options.strategy }}"
    patience: "{{ __precheck_options.patience }}"
    check_config_writable: "{{ __precheck_options.check_config_writable }}"
  register: precheck_result
  failed_when: false # The next task fails, and gives the cause.
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false

- name: Show the result of the pre-check
  redis_ha.sentinel.say:
    lines: "{{ __precheck_verdict.lines }}"
    failure: "{{ __precheck_verdict.failure }}"
    # The end of the run prints only the message of a module that has failed.
    error: "{{ __precheck_cause.error | default(omit, true) }}"
    remedy: "{{ __precheck_cause.remedy if __precheck_cause.remedy | default('', true) not in __precheck_verdict.failure else omit }}"
    defer_remedy: "{{ __precheck_defer_remedy | default(false) }}"
  vars:
    __precheck_cause: "{{ {'error': 'precheck_failed'} if 'checks' in precheck_result else precheck_result }}"
    __precheck_verdict: >-
      {{ precheck_result | redis_ha.sentinel.decide('precheck', __precheck_options,
           __precheck_before_a_move | default(false), ansible_verbosity > 0) }}
  register: __precheck_shown
