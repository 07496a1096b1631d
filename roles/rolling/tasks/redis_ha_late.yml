# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The wait has seen no progress for a while. A server that is down cannot say why, but its host can.
- name: Ask the host about the servers that are late
  redis_ha.sentinel.rolling_steps:
    steps: [await_start]
  become: true
  when: __rolling_visit.is_late
  register: __rolling_why
  ignore_errors: true
  ignore_unreachable: true

- name: Go on waiting, unless systemd has given up, and run the post-check
  redis_ha.sentinel.rolling_steps:
    steps: [verify_again]
  throttle: 1
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  when: __rolling_visit.is_late
  register: __rolling_visit

- name: Note which images the containers run
  redis_ha.sentinel.rolling_steps:
    steps: [images]
  become: true
  when: __rolling_has_containers
  register: __rolling_images
  ignore_errors: true

- name: Go on to rolling_after_tasks
  ansible.builtin.include_tasks: redis_ha_hook.yml
  when: __rolling_options.after_tasks | length > 0
