# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Stop, if something speaks against going on
  ansible.builtin.fail:
    msg: "{{ __rolling_flow.stop.msg }}"
  when: __rolling_flow.stop.msg | length > 0
