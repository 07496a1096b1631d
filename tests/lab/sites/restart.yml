# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Restart every server of this host
  ansible.builtin.uri:
    url: "{{ restarter }}/{{ ansible_host }}"
