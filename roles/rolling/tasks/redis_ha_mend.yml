# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# This file is included, because a skipped task would overwrite the plan.
- name: Correct the roles in the nodes' files, and let the Sentinels save theirs
  redis_ha.sentinel.rolling_steps:
    steps: [mend_files]
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  register: rolling_plan

- name: Fail if a server would restart from a wrong file
  redis_ha.sentinel.say:
    failure: "{{ rolling_plan.refusal }}"
    defer_remedy: true
  when: rolling_plan.refusal | length > 0
