# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Inside an include, run_once picks one of the hosts that have not skipped the role.
- name: Report on a failover
  ansible.builtin.include_tasks: write.yml
  run_once: false
