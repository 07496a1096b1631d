# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: "Own task: somebody else moves the master"
  redis_ha.sentinel.failover:
    master_name: mymaster
    target: "{{ elsewhere }}"

- name: "Own task: let the next run of the module be killed"
  ansible.builtin.file:
    path: "{{ moved }}"
    state: touch
    mode: "0600"
