# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Verify that a test write reaches every replica of {{ __postcheck_options.master_name | default('') | redis_ha.sentinel.printable }}
  redis_ha.sentinel.replication_marker:
    master_name: "{{ __postcheck_options.master_name }}"
    key_prefix: "{{ __postcheck_options.marker_key_prefix }}"
    ttl: "{{ __postcheck_options.marker_ttl }}"
    excused: "{{ __postcheck_excused }}"
    timeout: "{{ __postcheck_options.marker_timeout }}"
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  ignore_unreachable: true # The role that called this one reports on it.
  register: postcheck_marker_result
  failed_when: false
  when:
    - __postcheck_options.marker
    - __postcheck_settled
