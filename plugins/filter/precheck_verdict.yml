# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: precheck_verdict
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 0.1.0
  short_description: '[INTERNAL] Whether the pre-check has passed'
  description:
    - Serves the role P(redis_ha.sentinel.precheck#role).
  positional: _input, options, before_a_move
  extends_documentation_fragment:
    - redis_ha.sentinel.internal
  options:
    _input:
      description:
        - The result of M(redis_ha.sentinel.health_check).
      type: dict
      required: true
    options:
      description:
        - The options of the role.
      type: dict
      required: true
    before_a_move:
      description:
        - Whether a move follows. Then a check that the move cures is waived, and the checks that passed are only counted.
      type: bool
      default: false

EXAMPLES: |
  - name: Show the value
    ansible.builtin.debug:
      msg: "{{ health | redis_ha.sentinel.precheck_verdict(options) }}"

RETURN:
  _value:
    description: The C(lines) to show, the C(artifacts) to export, and the message of the C(failure), which is empty if there is none.
    type: dict
