# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Ansible's own diff would show the passwords in the template, or their hashes.
---
- name: Read what was last applied
  ansible.builtin.slurp:
    src: "{{ redis_conf }}.applied"
  register: applied
  failed_when: false # There is no file before the first run.
  no_log: true

- name: Show the lines that change
  ansible.builtin.debug:
    msg:
      removed: "{{ old_lines | reject('in', new_lines) | map('regex_replace', secret_line, '\\1 (hidden)') | list }}"
      added: "{{ new_lines | reject('in', old_lines) | map('regex_replace', secret_line, '\\1 (hidden)') | list }}"
  vars:
    old_lines: "{{ (applied.content | default('') | b64decode).splitlines() }}"
    new_lines: "{{ lookup('ansible.builtin.template', 'wanted.conf.j2').splitlines() }}"
    secret_line: '(?i)^([#\s]*(user\s+\S+|rename-command\s+\S+|\S*(pass|auth|secret)))\s.*'
