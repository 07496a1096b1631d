# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Lets the server parse `config_text` without starting. Sets `syntax_error`, which is empty if it finds no mistake.
---
# Redis has no option to test a file, but it exits at the first bad line. So we add a bad line at the end.
# The logfile line is left out, because the server would create that file for root.
- name: Let the server parse the configuration
  ansible.builtin.command:
    argv: ["{{ redis_server }}", "-"]
    stdin: |
      {{ config_text | regex_replace('(?im)^ *logfile .*', '') }}
      port end-of-file
  register: parsed
  check_mode: false
  changed_when: false
  failed_when: false
  no_log: true

# The server prints the bad line as >>> 'LINE', and the reason below it.
- name: Read the server's verdict
  ansible.builtin.set_fact:
    syntax_error: "{{ '' if bad_line in ['', 'port end-of-file'] else message }}"
  vars:
    bad_line: "{{ parsed.stderr | regex_findall(quoted_line) | first | default('') }}"
    quoted_line: ">>> '(.*)'"
    reason: "{{ parsed.stderr_lines | last | default('') }}"
    message: >-
      the line '{{ bad_line | regex_replace(secret_pattern, secret_mask) }}':
      {{ reason | regex_replace(secret_pattern, secret_mask) }}
