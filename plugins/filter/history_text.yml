# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: history_text
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 0.1.0
  short_description: '[INTERNAL] The text of the file that holds a history of moves'
  description:
    - Serves the playbook C(redis_ha.sentinel.history). Reads the file on the controller, or fails with the cause.
  positional: _input
  extends_documentation_fragment:
    - redis_ha.sentinel.internal
  options:
    _input:
      description:
        - Path of the file. A relative one begins in the folder in which Ansible was started.
      type: str
      required: true

EXAMPLES: |
  - name: Show what was moved
    ansible.builtin.debug:
      msg: "{{ '/var/log/redis-moves.jsonl' | redis_ha.sentinel.history_text | redis_ha.sentinel.history_lines }}"

RETURN:
  _value:
    description: The text.
    type: str
