# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The steps return here when redis_ha_pending_edits.sh must run on the hosts, or when the next step may change the servers.
- name: Copy the nodes' files, or put them back
  ansible.builtin.import_tasks: redis_ha_due_edits.yml

- name: Run the remaining steps
  ansible.builtin.import_tasks: redis_ha_steps.yml
