# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# This file is included, because a skipped task would overwrite the plan.
- name: Apply the edits with CONFIG SET
  redis_ha.sentinel.rolling_steps:
    steps: [config_set]
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  register: rolling_plan

- name: Fail if a node does not run its file
  redis_ha.sentinel.say:
    failure: "{{ rolling_plan.refusal }}"
    defer_remedy: true
  when: rolling_plan.refusal | length > 0
