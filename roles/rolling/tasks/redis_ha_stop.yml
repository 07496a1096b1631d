# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Put the nodes' files back, also after a failure
  ansible.builtin.import_tasks: redis_ha_due_edits.yml

- name: Fail with the reason for the stop
  ansible.builtin.fail:
    msg: "{{ __rolling_visit.stop }}"
