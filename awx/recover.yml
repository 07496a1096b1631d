# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Recover masters when Sentinel cannot
  ansible.builtin.import_playbook: redis_ha.sentinel.recover
