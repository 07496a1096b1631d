# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Starts applications that find their master through Sentinel and write to it. Returns when writes are acknowledged. load_writers is the number of
# applications, and load_pause_ms the pause of each between two writes. They end by themselves after load_for_s.
---
- name: Begin to write
  ansible.builtin.raw: printf '%s' {{ load_options | to_json | quote }} | {{ load_program }} begin
  register: load
  changed_when: false
  delegate_to: localhost
  vars:
    ansible_connection: local
    load_options:
      sentinels: "{{ sentinels }}"
      nodes: "{{ nodes }}"
      master_name: "{{ master_name }}"
      max_s: "{{ load_for_s | default(400) | int }}"
      writers: "{{ load_writers | default(4) | int }}"
      pause_ms: "{{ load_pause_ms | default(25) | float }}"
      access: "{{ load_access | default({}) }}"
      address_map: "{{ access.address_map | default({}) }}"
