# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Verify replication
  ansible.builtin.import_tasks: marker.yml

- name: Run the post-check
  ansible.builtin.import_tasks: check.yml

- name: Show the result of the post-check
  redis_ha.sentinel.say:
    lines: "{{ __postcheck_verdict.lines }}"
    failure: "{{ __postcheck_verdict.failure }}"
  vars:
    __postcheck_verdict: >-
      {{ postcheck_result | redis_ha.sentinel.decide('postcheck', __postcheck_options, postcheck_wait,
           postcheck_marker_result, ansible_verbosity > 0, redis_ha_playbook | default('') == 'postcheck') }}
  register: __postcheck_shown
