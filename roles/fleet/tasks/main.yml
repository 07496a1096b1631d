# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Inside an include, run_once picks one of the hosts that have not skipped the role.
- name: Enter the role
  run_once: false
  block:
    - name: Process the deployments
      ansible.builtin.include_tasks: redis_ha_run.yml
      register: fleet_result # For a play that skips the role.
