# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: recover_course
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 0.1.0
  short_description: '[INTERNAL] Which masters to recover'
  description:
    - Serves the role P(redis_ha.sentinel.recover#role). Takes the options and the results so far, and says what to do next.
  positional: _input
  extends_documentation_fragment:
    - redis_ha.sentinel.internal
  options:
    _input:
      description:
        - The options and the results so far.
      type: dict
      required: true

EXAMPLES: |
  - name: Show the plan
    ansible.builtin.debug:
      msg: "{{ (seen | redis_ha.sentinel.recover_course).lines }}"

RETURN:
  _value:
    description: The masters to plan and to recover, and how the window ends.
    type: dict
