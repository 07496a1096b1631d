# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: "{{ 'Plan the change' if __forget_guard.check_mode or __forget_plan_only | default(false) else 'Make the Sentinels forget the servers' }}"
  redis_ha.sentinel.forget:
    servers: "{{ __forget_options.servers | default(omit, true) }}"
    dead_for: "{{ omit if __forget_options.dead_for in [none, ''] else __forget_options.dead_for }}"
    master_name: "{{ __forget_options.master_name | default(omit, true) }}"
    timeout: "{{ __forget_options.timeout }}"
  # Overrides the check mode that the task would inherit from the play.
  check_mode: "{{ __forget_guard.check_mode or __forget_plan_only | default(false) }}"
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  register: forget_result
  # The role fails at its end, and tells the module's error then.
  failed_when: forget_result is failed and not forget_result.error | default(none)
  changed_when: forget_result.changed | default(false) and not __forget_plan_only | default(false)
