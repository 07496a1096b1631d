# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# If a server is late, redis_ha_late.yml asks its host why and finishes the wait, before it goes on to your tasks.
# That file also asks a host with containers for their images.
- name: Go on to rolling_after_tasks
  ansible.builtin.include_tasks: redis_ha_{{ 'late' if __rolling_visit.is_late | default(false) or __rolling_has_containers else 'hook' }}.yml
  vars:
    __rolling_stage: after
  when: __rolling_visit.is_late or __rolling_has_containers or __rolling_options.after_tasks | length > 0

- name: Compare the servers with what they were, and record the host as done
  redis_ha.sentinel.rolling_steps:
    steps: "{{ __rolling_steps_to_release }}"
  throttle: 1
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  register: __rolling_visit
