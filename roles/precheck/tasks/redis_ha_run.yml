# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Check the deployment
  module_defaults:
    group/redis_ha.sentinel.all: "{{ lookup('redis_ha.sentinel.connection_options') }}"
  block:
    - name: Run the pre-check
      ansible.builtin.import_tasks: check.yml
  always:
    - name: Save whether the pre-check has passed
      ansible.builtin.import_tasks: save.yml
