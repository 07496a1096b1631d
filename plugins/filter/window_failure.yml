# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: window_failure
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 0.1.0
  short_description: '[INTERNAL] Why a task has failed'
  description:
    - Of a task with a loop, it takes the messages of the items that have failed.
  positional: _input
  extends_documentation_fragment:
    - redis_ha.sentinel.internal
  options:
    _input:
      description: The result of the task; empty if none has failed.
      type: dict
      required: true

EXAMPLES: |
  - name: Show it
    ansible.builtin.debug:
      msg: "{{ ansible_failed_result | redis_ha.sentinel.window_failure }}"

RETURN:
  _value:
    description: The message; empty if no task has failed.
    type: str
