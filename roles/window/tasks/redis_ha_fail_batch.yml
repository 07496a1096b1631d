# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Hosts that skipped the role must stop too: they may rely on its success, as after include_role with run_once.
- name: Fail, and stop the other hosts of the batch
  # ansible-core 2.16 cannot import into a file whose name was made of a fact.
  ansible.builtin.include_tasks:
    file: ../../window/tasks/redis_ha_fail.yml
    apply:
      any_errors_fatal: true
