# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Lift any cordon that the run has set
  redis_ha.sentinel.rolling_steps:
    steps: [check_folders, uncordon, put_back]
  throttle: 1
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  register: __rolling_visit

- name: Restore redis.conf from its copy
  ansible.builtin.import_tasks: redis_ha_edits.yml
  vars:
    __rolling_action: put_back
