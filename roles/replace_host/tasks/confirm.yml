# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Ask a person
  ansible.builtin.import_tasks: ../../window/tasks/confirm.yml
