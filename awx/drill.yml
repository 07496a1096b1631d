# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Test the automatic failover of a deployment that may be disrupted
  ansible.builtin.import_playbook: redis_ha.sentinel.drill
