# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: result_lines
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 1.0.0
  short_description: '[INTERNAL] The result of a move as lines that a person can read'
  description:
    - Turns the result or the plan of a module into lines, the headline first.
  positional: _input, module
  extends_documentation_fragment:
    - redis_ha.sentinel.internal
  options:
    _input:
      description:
        - What the module returned.
      type: dict
      required: true
    module:
      description:
        - The module. After V(failover), give the name of the master, and whether to leave out the usual steps.
      type: str
      required: true
      choices:
        - drain
        - failover

EXAMPLES: |
  - name: Show the plan
    ansible.builtin.debug:
      msg: "{{ planned | redis_ha.sentinel.result_lines('drain') }}"

RETURN:
  _value:
    description: The lines.
    type: list
    elements: str
