# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Take a topology snapshot of {{ __failover_options.master_name | default('') | redis_ha.sentinel.printable }}
  redis_ha.sentinel.health_check:
    master_name: "{{ __failover_options.master_name }}"
    phase: before
    patience: 0
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  register: __failover_snapshot_before
