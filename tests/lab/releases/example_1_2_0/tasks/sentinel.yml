# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# A Sentinel keeps its state in its file, so that file is never templated. SENTINEL SET saves a value, and needs no restart.
---
- name: Read the Sentinel's values
  ansible.builtin.import_tasks: ask.yml
  vars: {server: sentinel, commands: ["SENTINEL MASTER {{ redis_ha_master_name }}"]}

- name: Find those that differ
  ansible.builtin.set_fact:
    differing: "{{ sentinel_settings | zip(sentinel_settings.values()) | map('join', ' ') | reject('in', running.items() | map('join', ' ') | list) | list }}"

- name: Set them
  ansible.builtin.include_tasks: ask.yml
  vars:
    server: sentinel
    commands: ["SENTINEL SET {{ redis_ha_master_name }} {{ differing | join(' ') }}"]
    writes: true
  when: differing | length > 0
