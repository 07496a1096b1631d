# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: unless_blank
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 0.1.0
  short_description: '[INTERNAL] A value, or another one if it is blank'
  description:
    - An unanswered question of a survey is an empty text. V(false) and V(0) are not blank.
  positional: _input, otherwise
  extends_documentation_fragment:
    - redis_ha.sentinel.internal
  options:
    _input:
      description: The value.
      type: raw
      required: true
    otherwise:
      description: What stands for a blank value.
      type: raw
      required: true

EXAMPLES: |
  - name: Show the value
    ansible.builtin.debug:
      msg: "{{ '' | redis_ha.sentinel.unless_blank('auto') }}"

RETURN:
  _value:
    description: One of the two values.
    type: raw
