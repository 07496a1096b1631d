# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Choose the host whose variables the playbook uses
  redis_ha.sentinel.guard:
    selects: true
  register: __redis_ha_selection
  run_once: true
  tags: "{{ ['always' if ansible_limit | default('') else 'never'] }}"
