# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Runs the playbook with the inventory of the plugin. Wants: asked (variables, such as the maintenance tasks), purpose (a name for the state file).
---
- name: Take one host after the other away
  ansible.builtin.import_tasks: ../../shared/tasks/ansible.yml
  vars:
    playbook: redis_ha.sentinel.rolling_maintenance
    extra: "{{ common | combine(asked) }}"
    common:
      # The host of this Sentinel is taken away, too.
      sentinels: "{{ sentinels[:1] }}"
      rolling_services: "{{ services }}"
      rolling_state_file: "{{ inventory_source | dirname }}/{{ purpose }}.json"
      rolling_poll_interval: 0.5
      redis_ha_python_interpreter: "{{ ansible_playbook_python }}"

- name: Read what it has noted
  ansible.builtin.set_fact:
    rolled: "{{ lookup('ansible.builtin.file', inventory_source | dirname ~ '/' ~ purpose ~ '.json') | from_json }}"
