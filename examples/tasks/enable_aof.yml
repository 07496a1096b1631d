# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Turns on the append-only file while the node still runs. A node that starts with `appendonly yes` ignores its
# snapshot, so without this step it would start empty. If the file is already on, CONFIG SET does nothing.
---
- name: Turn on the append-only file
  ansible.builtin.import_tasks: ask.yml
  vars:
    server: node
    writes: true
    may_be_down: true
    commands:
      - CONFIG SET appendonly yes

- name: Wait for the append-only file
  when: not is_down
  vars:
    is_idle: "{{ 'aof_rewrite_in_progress:0' in persistence.stdout }}"
    is_scheduled: "{{ 'aof_rewrite_scheduled:1' in persistence.stdout }}"
    has_failed: "{{ 'aof_last_bgrewrite_status:ok' not in persistence.stdout }}"
  block:
    - name: Wait up to an hour until the file is written
      ansible.builtin.command:
        argv: "{{ cli + ['-h', redis_address, '-p', ports.node | string] }}"
        stdin: "{{ logins.node }}INFO persistence"
      register: persistence
      until: persistence.rc != 0 or (is_idle and (has_failed or not is_scheduled))
      retries: 1800
      delay: 2
      changed_when: false
      failed_when: false
      no_log: true

    - name: Stop if the file could not be written
      ansible.builtin.fail:
        msg: >-
          The node could not write its append-only file, so it was not restarted. Its log has the cause, such as a
          full disk. Fix that and run the play again, or go back with CONFIG SET appendonly no.
      when: has_failed
