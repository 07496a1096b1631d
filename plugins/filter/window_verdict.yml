# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: window_verdict
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 0.1.0
  short_description: '[INTERNAL] What a run that may move many masters comes to'
  description:
    - Counts the moves, says whether writes may be lost, and makes the way back and the lines of the history.
  positional: _input
  extends_documentation_fragment:
    - redis_ha.sentinel.internal
  options:
    _input:
      description: What the role was asked for, and what it has seen.
      type: dict
      required: true

EXAMPLES: |
  - name: Show it
    ansible.builtin.debug:
      msg: "{{ seen | redis_ha.sentinel.window_verdict }}"

RETURN:
  _value:
    description: The C(outcome), the C(headline), the C(moves), the C(way_back) and more.
    type: dict
