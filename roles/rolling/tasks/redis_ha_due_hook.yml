# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Run the hook
  ansible.builtin.import_tasks: redis_ha_hook.yml
  when: __rolling_options[__rolling_stage ~ '_tasks'] | length > 0

- name: Run the remaining steps
  ansible.builtin.import_tasks: redis_ha_steps.yml
