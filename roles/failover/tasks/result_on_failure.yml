# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Work out the result after a failure
  redis_ha.sentinel.keep:
    value: "{{ __failover_flow.result }}"
  vars:
    __failover_failed: true
  register: failover_result
