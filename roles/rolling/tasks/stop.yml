# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Fail if the previous step failed
  ansible.builtin.fail:
    msg: "{{ __rolling_visit.stop }}"
  when: __rolling_visit.stop | length > 0
