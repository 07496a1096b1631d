# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Applies sentinel_settings. Sentinel stores the current master in its file, so that file must never be templated.
# SENTINEL SET saves each value, and needs no restart.
---
- name: Read the Sentinel's settings
  ansible.builtin.import_tasks: ask.yml
  vars:
    server: sentinel
    commands:
      - SENTINEL MASTER {{ redis_ha_master_name }}

- name: Show the Sentinel's changes
  ansible.builtin.debug:
    msg: "{{ change | regex_replace(secret_pattern, secret_mask) }}"
  loop: "{{ sentinel_settings | list }}"
  when: running[item] | default('') != sentinel_settings[item] | string
  changed_when: true
  register: sentinel_changes
  vars:
    change: "{{ item }} changes from {{ running[item] | default('unset') }} to {{ sentinel_settings[item] }}"

- name: Apply the changes
  ansible.builtin.include_tasks: ask.yml
  loop: "{{ sentinel_changes.results | select('changed') | map(attribute='item') | list }}"
  vars:
    server: sentinel
    writes: true
    commands:
      - SENTINEL SET {{ redis_ha_master_name }} {{ item }} {{ sentinel_settings[item] }}
