# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: rolling_plan
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 0.1.0
  short_description: '[INTERNAL] In which order the role rolling takes the hosts away'
  description:
    - Serves the role P(redis_ha.sentinel.rolling#role). Takes what was asked for and what was seen, and says in which order the hosts go, or why none may.
  positional: _input
  extends_documentation_fragment:
    - redis_ha.sentinel.internal
  options:
    _input:
      description:
        - What was asked for and what was seen.
      type: dict
      required: true

EXAMPLES: |
  - name: Decide
    ansible.builtin.debug:
      msg: "{{ (seen | redis_ha.sentinel.rolling_plan).lines }}"

RETURN:
  _value:
    description: The order, and why there is none.
    type: dict
