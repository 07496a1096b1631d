# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Ends a role for a host on which it did not run. The play's ignore_errors and rescue apply to the last task.
- name: Save the refusal as the result
  ansible.builtin.set_fact:
    "{{ __window_refusal.variable }}": "{{ __window_refusal.result }}"
  when: __window_refusal.variable | default('') | length > 0
  vars:
    __window_refusal: "{{ __window_cause | default(__redis_ha_guard.refusal) }}"

- name: Fail if the run has failed
  redis_ha.sentinel.say:
    failure: "{{ __window_refusal.msg }}"
    error: "{{ __window_refusal.error | default(omit, true) }}"
    remedy: "{{ __window_refusal.remedy | default(omit, true) }}"
  vars:
    __window_refusal: "{{ __window_cause | default(__redis_ha_guard.refusal) }}"
