# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Fails if the node does not run with redis_settings, for example because somebody has used CONFIG SET.
---
- name: Read the node's settings
  ansible.builtin.import_tasks: ask.yml
  vars:
    server: node
    commands: "{{ (['port'] + redis_settings | list) | map('regex_replace', '^', 'CONFIG GET ') }}"

- name: Fail if the node runs with another value
  ansible.builtin.fail:
    msg: >-
      {{ item }} is {{ running[item] | default('unknown') }}, not {{ as_text }}.
      If both mean the same, use the server's spelling in redis_settings.
      Otherwise delete {{ redis_conf }}.applied on this host, and the next run will restart the node.
  loop: "{{ redis_settings | list }}"
  when: running[item] | default(none) != expected | string
  vars:
    value: "{{ redis_settings[item] }}"
    as_text: "{{ value | ternary('yes', 'no') if value is boolean else value | string }}"
    is_size: "{{ as_text is match('(?i)[0-9]+[kmg]b$') }}"
    expected: "{{ as_text | upper | human_to_bytes if is_size else as_text }}"
