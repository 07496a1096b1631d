# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# A job template cannot name a playbook of a collection; it can name this file.
- name: Check whether the deployment is whole again
  ansible.builtin.import_playbook: redis_ha.sentinel.postcheck
