# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Check the variables
  redis_ha.sentinel.guard:
    role: postcheck
    playbook: "{{ redis_ha_playbook | default(false) }}"
  register: __postcheck_guard
  run_once: "{{ postcheck_run_once | redis_ha.sentinel.switch }}"

- name: Check the deployment after a move
  module_defaults:
    group/redis_ha.sentinel.all: "{{ lookup('redis_ha.sentinel.connection_options') }}"
  run_once: "{{ postcheck_run_once | redis_ha.sentinel.switch }}"
  block:
    - name: Wait for the replicas
      ansible.builtin.import_tasks: wait.yml

    - name: Verify the deployment
      ansible.builtin.import_tasks: verify.yml
