# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Fail if the drill is refused
  redis_ha.sentinel.say:
    failure: "{{ __drill_flow.refusal }}"
    defer_remedy: true
  when: __drill_flow.refusal | length > 0
