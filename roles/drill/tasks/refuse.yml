# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Fail if the drill is refused
  ansible.builtin.fail:
    msg: "{{ __drill_flow.refusal }}"
  when: __drill_flow.refusal | length > 0
