# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Run the post-check of {{ __postcheck_options.master_name | default('') | redis_ha.sentinel.printable }}
  redis_ha.sentinel.health_check:
    master_name: "{{ __postcheck_options.master_name }}"
    phase: after
    baseline: "{{ postcheck_baseline | default(omit, true) }}"
    min_sentinels: "{{ __postcheck_options.min_sentinels | default(omit, true) }}"
    max_lag_bytes: "{{ __postcheck_options.max_lag_bytes }}"
    max_link_silence: "{{ __postcheck_options.max_link_silence }}"
    # If a replica did not sync during the long wait before this task, a few more seconds will not help.
    patience: "{{ __postcheck_options.patience if __postcheck_settled else 0.0 }}"
    check_config_writable: "{{ __postcheck_options.check_config_writable }}"
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  ignore_unreachable: true # The role that called this one reports on it.
  register: postcheck_result
