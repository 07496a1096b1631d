# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Fail if the plan is not the approved one
  redis_ha.sentinel.say:
    failure: "{{ __window_review.refusal }} {{ __window_so_far }} Start again, and approve the new plan."
    error: "{{ __window_review.error }}"
  when: __window_review.refusal | length > 0
