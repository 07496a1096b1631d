# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Save the error
  redis_ha.sentinel.keep:
    value: >-
      {{ {'msg': rolling_plan.refusal, 'error': __rolling_topology.error | default(none)}
         if (ansible_failed_result | redis_ha.sentinel.decide('deferral')).is_deferred else ansible_failed_result }}
  register: __rolling_failure

- name: Close the maintenance window
  ansible.builtin.import_role:
    name: redis_ha.sentinel.window
    tasks_from: close
  vars:
    __window: "{{ __rolling_run | combine({'failure': __rolling_failure, 'state': __rolling_state_so_far | default({})}) }}"
