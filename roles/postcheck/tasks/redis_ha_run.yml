# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Check the deployment after a move
  module_defaults:
    group/redis_ha.sentinel.all: "{{ lookup('redis_ha.sentinel.connection_options') }}"
  block:
    - name: Wait for the replicas
      ansible.builtin.import_tasks: wait.yml

    - name: Verify the deployment
      ansible.builtin.import_tasks: verify.yml
  always:
    - name: Save whether the post-check has passed
      ansible.builtin.set_fact:
        postcheck_result: "{{ postcheck_result | default({}) | combine({'failed': __postcheck_has_failed}) }}"
      vars:
        __postcheck_has_failed: "{{ postcheck_wait is failed or postcheck_result is failed or __postcheck_shown is failed }}"
      no_log: "{{ __redis_ha_guard.hides_results | default(false) }}"
