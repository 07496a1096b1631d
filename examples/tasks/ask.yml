# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Sends commands to a server with redis-cli, and fails if one of them returns an error.
#
# Takes:  server       node or sentinel
#         commands     a list of commands
#         writes       true if they change something; check mode then skips them
#         may_be_down  true if a refused connection is not an error
#         other_host   the server's address, if it is not on this host
# Sets:   answers      one line of CSV for each command; INFO and CLIENT LIST take many lines, so send them last
#         is_down      whether the connection was refused
---
- name: Send commands to the {{ server }}
  ansible.builtin.command:
    argv: "{{ cli + ['-h', other_host | default(redis_address), '-p', ports[server] | string] }}"
    stdin: "{{ logins[server] }}{{ commands | join('\n') }}"
  register: sent
  check_mode: "{{ ansible_check_mode and writes | default(false) }}"
  changed_when: writes | default(false)
  failed_when: false
  no_log: true

- name: Read the answers of the {{ server }}
  ansible.builtin.set_fact:
    # The first lines answer the AUTH commands.
    answers: "{{ lines[2:] if server == 'node' else lines[1:] }}"
    is_down: "{{ 'Connection refused' in sent.stderr | default('') }}"
  vars:
    lines: "{{ sent.stdout_lines | default([]) }}"
  no_log: true

- name: Fail on an error of the {{ server }}
  ansible.builtin.fail:
    msg: >-
      The {{ server }} on {{ other_host | default(inventory_hostname) }} says:
      {{ cause | replace(redis_ha_redis_password or '***', '***') }}
      {{ 'Check the passwords in the vault.' if 'NOAUTH' in cause else '' }}
  vars:
    errors: "{{ answers | select('match', 'ERROR') | list }}"
    cli_error: "{{ sent.stderr_lines | default([]) | first | default(sent.msg) }}"
    cause: "{{ errors | first if errors else cli_error }}"
  when:
    - sent is not skipped
    - errors | length > 0 or answers | length == 0
    - not (is_down and may_be_down | default(false))
