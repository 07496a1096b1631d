# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Restart the services
  ansible.builtin.service:
    name: "{{ item }}"
    state: restarted
  become: true
  loop: "{{ rolling_services | redis_ha.sentinel.name_list | reject('in', __rolling_start.skipped_services) | list }}"
