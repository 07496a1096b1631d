# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: history_lines
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 1.0.0
  short_description: '[INTERNAL] A history of moves as a table that a person can read'
  description:
    - Turns the file that the role P(redis_ha.sentinel.failover#role) writes, one JSON object a line, into a table, the
      newest move first.
    - A line that cannot be read is named below the table. A format of a later release is an error.
  positional: _input
  extends_documentation_fragment:
    - redis_ha.sentinel.internal
  options:
    _input:
      description:
        - Path of the file on the controller.
      type: str
      required: true
    master_name:
      description:
        - Show the moves of this master only. If empty, those of all.
      type: str
      default: ""
    is_whole:
      description:
        - Whether to show every move. Otherwise only the newest are shown, and a line says so.
      type: bool
      default: true

EXAMPLES: |
  - name: Show what was moved
    ansible.builtin.debug:
      msg: "{{ '/var/log/redis-moves.jsonl' | redis_ha.sentinel.history_lines }}"

RETURN:
  _value:
    description: The lines.
    type: list
    elements: str
