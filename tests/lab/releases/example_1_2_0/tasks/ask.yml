# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Sends `commands` to the `server` of this host: its node or its Sentinel. Set `writes` if they change something.
# Leaves `answers`, a line for each command, and `is_down`. A server that is down is an error unless `may_be_down` is set.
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
    # The first lines answer the logins.
    answers: "{{ lines[2:] if server == 'node' else lines[1:] }}"
    is_down: "{{ 'Connection refused' in sent.stderr | default('') }}"
  vars:
    lines: "{{ sent.stdout_lines | default([]) }}"
  no_log: true

- name: Fail on an error of the {{ server }}
  ansible.builtin.fail:
    msg: >-
      The {{ server }} on {{ other_host | default(inventory_hostname) }} says:
      {{ (errors | first | default(sent.stderr_lines | default([]) | first) | default(sent.msg)) | replace(redis_ha_redis_password or '***', '***') }}
      {{ 'Check the passwords in the vault.' if errors | select('search', 'NOAUTH') | list else '' }}
  vars:
    errors: "{{ answers | select('match', 'ERROR') | list }}"
  when:
    - sent is not skipped
    - errors | length > 0 or answers | length == 0
    - not (is_down and may_be_down | default(false))
