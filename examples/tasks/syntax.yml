# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Lets the server parse `config_text` without starting. Sets `syntax_error`, which is empty if it finds no mistake.
---
# Redis has no option to test a file. It exits at the first bad line, but Redis 8 reports unknown names only after it
# has loaded its modules. So the last lines let it get that far, and keep it away from the running node's ports and
# files. The aclfile cannot exist, which ends the server before it reads any data.
# The logfile line is left out, because the server would create that file for root.
- name: Let the server parse the configuration
  ansible.builtin.command:
    argv: ["{{ redis_server }}", "-"]
    stdin: |
      {{ config_text | regex_replace('(?im)^ *logfile .*', '') }}
      port 0
      unixsocket ""
      pidfile ""
      daemonize no
      supervised no
      logfile ""
      loglevel warning
      syslog-enabled no
      cluster-enabled no
      aclfile /dev/null/none
      tls-port 0
  environment:
    LC_ALL: C # The server exits early if the host lacks the locale of the SSH session.
  register: parsed
  check_mode: false
  changed_when: false
  failed_when: false
  no_log: true

# The server prints a bad line as >>> 'LINE', and the reason below it. Unknown names are in its log, on stdout. Their
# values are left out, because the name may be a misspelled requirepass. A server without TLS rejects our last line.
- name: Read the server's verdict
  ansible.builtin.set_fact:
    syntax_error: "{{ of_line if bad_line not in ['', 'tls-port 0'] else of_names if unknown_names else '' }}"
  vars:
    bad_line: "{{ parsed.stderr | regex_findall(quoted_line) | first | default('') }}"
    quoted_line: ">>> '(.*)'"
    reason: "{{ parsed.stderr_lines | last | default('') }}"
    of_line: >-
      the line '{{ bad_line | regex_replace(secret_pattern, secret_mask) }}':
      {{ reason | regex_replace(secret_pattern, secret_mask) }}
    unknown_names: "{{ parsed.stdout | regex_findall(logged_name) | reject('eq', 'tls-port') | sort }}"
    logged_name: "# (?:>>> '|Unused Module Configuration: )([^\\s']+)"
    of_names: "{{ unknown_names | join(', ') }}: neither the server nor a module in the file has such a setting"
