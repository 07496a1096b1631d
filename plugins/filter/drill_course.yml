# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: drill_course
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 0.1.0
  short_description: '[INTERNAL] What the role drill does next, and what it makes of it in the end'
  description:
    - Serves the role P(redis_ha.sentinel.drill#role). Takes what was asked for and what was seen so far, and says what follows.
  positional: _input
  extends_documentation_fragment:
    - redis_ha.sentinel.internal
  options:
    _input:
      description:
        - What was asked for and what was seen so far.
      type: dict
      required: true

EXAMPLES: |
  - name: Refuse what must not be
    ansible.builtin.assert:
      that: (seen | redis_ha.sentinel.drill_course).refusal | length == 0

RETURN:
  _value:
    description: What follows.
    type: dict
