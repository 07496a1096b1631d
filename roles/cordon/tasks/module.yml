# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: >-
    {{ 'Plan the change' if __cordon_guard.check_mode or __cordon_plan_only | default(false)
       else 'Lift the cordon of the nodes' if __cordon_options.state == 'absent' else 'Cordon the nodes' }}
  redis_ha.sentinel.cordon:
    hosts: "{{ __cordon_options.hosts }}"
    state: "{{ __cordon_options.state }}"
    master_name: "{{ __cordon_options.master_name | default(omit, true) }}"
    rewrite_config: "{{ __cordon_options.rewrite_config }}"
    timeout: "{{ __cordon_options.timeout }}"
  # Overrides the check mode that the task would inherit from the play.
  check_mode: "{{ __cordon_guard.check_mode or __cordon_plan_only | default(false) }}"
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  register: cordon_result
  # The role fails at its end, and tells the module's error then.
  failed_when: cordon_result is failed and not cordon_result.error | default(none)
  changed_when: cordon_result.changed | default(false) and not __cordon_plan_only | default(false)
