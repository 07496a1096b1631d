# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Copy the nodes' files, or put them back
  ansible.builtin.import_tasks: redis_ha_edits.yml

- name: Fail if pending edits could not be kept
  ansible.builtin.fail:
    msg: Pending edits of configuration files may not have been kept on {{ __rolling_give_back.failure }}
  when: __rolling_give_back.failure | length > 0
