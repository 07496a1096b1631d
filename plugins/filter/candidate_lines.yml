# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: candidate_lines
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 0.1.0
  short_description: '[INTERNAL] Which replica would be promoted, and why not the others'
  description:
    - Turns a plan of M(redis_ha.sentinel.failover) and the checks of M(redis_ha.sentinel.health_check) into lines.
  positional: _input
  extends_documentation_fragment:
    - redis_ha.sentinel.internal
  options:
    _input:
      description:
        - What M(redis_ha.sentinel.failover) returned in check mode.
      type: dict
      required: true
    checks:
      description:
        - RV(redis_ha.sentinel.health_check#module:checks) of M(redis_ha.sentinel.health_check) before a move.
      type: list
      elements: dict
      required: true

EXAMPLES: |
  - name: Show which replica would be promoted
    ansible.builtin.debug:
      msg: "{{ planned | redis_ha.sentinel.candidate_lines(before.checks) }}"

RETURN:
  _value:
    description: The lines.
    type: list
    elements: str
