# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Restarts the node. If it does not start, fails with the server's own error, which the service manager does not show.
---
- name: Restart the node, and wait for it
  block:
    - name: Restart the node
      ansible.builtin.service:
        name: "{{ service_names.node }}"
        state: restarted

    # An init script reports success even if the server has rejected its file.
    - name: Wait until the node listens
      ansible.builtin.wait_for:
        host: "{{ redis_address }}"
        port: "{{ ports.node }}"
        timeout: 30
  rescue:
    - name: Read the node's file
      ansible.builtin.slurp:
        src: "{{ redis_conf }}"
      register: live_file
      no_log: true

    # Syntax errors never reach the log.
    - name: Check its syntax
      ansible.builtin.import_tasks: syntax.yml
      vars:
        config_text: "{{ live_file.content | b64decode }}"

    - name: Read the end of the node's log
      ansible.builtin.command:
        argv: [tail, -n, "3", "{{ redis_logfile }}"]
      register: log_tail
      changed_when: false
      failed_when: false
      no_log: true

    - name: Report why the node does not start
      ansible.builtin.fail:
        msg: "The node does not start. {{ from_parser if syntax_error else from_log }}"
      vars:
        from_parser: In {{ redis_conf }}, it rejects {{ syntax_error }}.
        from_log: >-
          Its log ends with: {{ log_tail.stdout_lines | map('regex_replace', secret_pattern, secret_mask) | join(' ') }}
          {{ log_tail.stderr }} (see also journalctl -u {{ service_names.node }}).
