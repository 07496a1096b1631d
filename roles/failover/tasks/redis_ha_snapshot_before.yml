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
  failed_when: false # The end of the run says why.

- name: Fail if the snapshot could not be taken
  redis_ha.sentinel.say:
    failure: "{{ __failover_snapshot_before.msg | default('no message was returned', true) }}"
    defer_remedy: true
  when: __failover_snapshot_before.checks is not defined
