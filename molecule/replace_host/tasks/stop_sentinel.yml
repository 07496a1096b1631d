# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


---
- name: Stop the Sentinel of the old host
  ansible.builtin.raw: redis-cli -h {{ replace_host_old }} -p {{ sentinel_port }} SHUTDOWN
  changed_when: true
