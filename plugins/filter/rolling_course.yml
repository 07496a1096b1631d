# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: rolling_course
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 0.1.0
  short_description: '[INTERNAL] What the role rolling does next with a host, and where it has stopped'
  description:
    - Serves the role P(redis_ha.sentinel.rolling#role). Takes what was seen so far of the hosts that are away, and says what follows.
  positional: _input
  extends_documentation_fragment:
    - redis_ha.sentinel.internal
  options:
    _input:
      description:
        - What was seen so far.
      type: dict
      required: true

EXAMPLES: |
  - name: Fail if the previous step failed
    ansible.builtin.fail:
      msg: "{{ (seen | redis_ha.sentinel.rolling_course).stop.msg }}"
    when: (seen | redis_ha.sentinel.rolling_course).stop.msg | length > 0

RETURN:
  _value:
    description: What follows.
    type: dict
