# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: move_back_way
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 0.1.0
  short_description: '[INTERNAL] Which masters are not where they are to be'
  description:
    - Serves the role P(redis_ha.sentinel.move_back#role). Takes where each is to be and where it is, and says which move.
  positional: _input
  extends_documentation_fragment:
    - redis_ha.sentinel.internal
  options:
    _input:
      description:
        - Where each is to be and where it is.
      type: dict
      required: true

EXAMPLES: |
  - name: Show the plan
    ansible.builtin.debug:
      msg: "{{ (seen | redis_ha.sentinel.move_back_way).lines }}"

RETURN:
  _value:
    description: Who moves, and why none may.
    type: dict
