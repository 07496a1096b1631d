# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Wait until every replica follows the master of {{ __postcheck_options.master_name | default('') | redis_ha.sentinel.printable }}
  redis_ha.sentinel.wait_for_replicas:
    master_name: "{{ __postcheck_options.master_name }}"
    max_lag_bytes: "{{ __postcheck_options.max_lag_bytes }}"
    excused: "{{ __postcheck_excused }}"
    timeout: "{{ __postcheck_options.timeout }}"
    stall_timeout: "{{ __postcheck_options.stall_timeout }}"
    poll_interval: "{{ __postcheck_options.poll_interval }}"
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  ignore_unreachable: true # The role that called this one reports on it.
  register: postcheck_wait
