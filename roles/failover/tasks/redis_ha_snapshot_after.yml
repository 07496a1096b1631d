# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Take another topology snapshot of {{ __failover_options.master_name | default('') | redis_ha.sentinel.printable }}
  redis_ha.sentinel.health_check:
    master_name: "{{ __failover_options.master_name }}"
    phase: after
    baseline: "{{ __failover_before.snapshot | default(omit) }}"
    patience: 0
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  register: __failover_snapshot_after
  failed_when: false # The failure to report is the one that came before.
  ignore_errors: true
  ignore_unreachable: true
