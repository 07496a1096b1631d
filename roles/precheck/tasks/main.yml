# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Check the variables
  redis_ha.sentinel.guard:
    role: precheck
    playbook: "{{ redis_ha_playbook | default(false) }}"
  register: __precheck_guard
  run_once: "{{ precheck_run_once | redis_ha.sentinel.switch }}"

- name: Check the deployment
  module_defaults:
    group/redis_ha.sentinel.all: "{{ lookup('redis_ha.sentinel.connection_options') }}"
  run_once: "{{ precheck_run_once | redis_ha.sentinel.switch }}"
  block:
    - name: Run the pre-check
      ansible.builtin.import_tasks: check.yml
