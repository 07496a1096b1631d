# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: rolling_give_back
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 0.1.0
  short_description: '[INTERNAL] The failback at the end of a rolling maintenance'
  description:
    - Serves the role P(redis_ha.sentinel.rolling#role).
  positional: _input
  extends_documentation_fragment:
    - redis_ha.sentinel.internal
  options:
    _input:
      description:
        - The state file, the masters, and the results of the moves so far.
      type: dict
      required: true

EXAMPLES: |
  - name: Show the value
    ansible.builtin.debug:
      msg: "{{ seen | redis_ha.sentinel.rolling_give_back }}"

RETURN:
  _value:
    description: The moves to finish, and the state to store before and after the failback.
    type: dict
