# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Shows how `wanted_text` differs from the node's live redis.conf. Ansible's own diff would show passwords and hashes.
---
- name: Read the live file
  ansible.builtin.slurp:
    src: "{{ redis_conf }}"
  register: live_file
  no_log: true

- name: Show the lines that change
  ansible.builtin.debug:
    msg:
      removed: "{{ removed | map('regex_replace', secret_pattern, secret_mask) | list }}"
      added: "{{ added | map('regex_replace', secret_pattern, secret_mask) | list }}"
  when: removed | length > 0 or added | length > 0
  changed_when: true
  vars:
    # Blank lines, comments, and the lines that installed.conf.j2 adds.
    ignored: '(?i)$|#|(replicaof|slaveof|requirepass|masterauth|primaryauth)\s'
    # CONFIG REWRITE puts quotes around values, which is not a change.
    quotes: '"(?=[^"\s])|(?<=[^"\s])"'
    own_password: '(?m) resetpass #[0-9a-f]{64}$'
    old_text: "{{ live_file.content | b64decode | regex_replace(quotes, '') | regex_replace(own_password, '') }}"
    new_text: "{{ wanted_text | regex_replace(quotes, '') }}"
    old_lines: "{{ old_text.splitlines() | map('trim') | reject('match', ignored) | list }}"
    new_lines: "{{ new_text.splitlines() | map('trim') | reject('match', ignored) | list }}"
    removed: "{{ old_lines | reject('in', new_lines) | list }}"
    added: "{{ new_lines | reject('in', old_lines) | list }}"
