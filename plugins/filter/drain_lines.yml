# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: drain_lines
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 0.1.0
  short_description: '[INTERNAL] What came of a drain, as lines that a person can read'
  description:
    - Turns what M(redis_ha.sentinel.drain) returned into lines, the headline first.
    - A line for each master that was moved, that is to be, or that could not be; and how many masters each host has.
  positional: _input
  extends_documentation_fragment:
    - redis_ha.sentinel.internal
  options:
    _input:
      description:
        - What M(redis_ha.sentinel.drain) returned.
      type: dict
      required: true

EXAMPLES: |
  - name: Show the plan
    ansible.builtin.debug:
      msg: "{{ drained | redis_ha.sentinel.drain_lines }}"

RETURN:
  _value:
    description: The lines.
    type: list
    elements: str
