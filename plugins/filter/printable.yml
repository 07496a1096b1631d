# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: printable
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 1.0.0
  short_description: '[INTERNAL] A value as text that cannot control a terminal'
  description:
    - Each control character but the tab and the line feed becomes a question mark.
  positional: _input
  extends_documentation_fragment:
    - redis_ha.sentinel.internal
  options:
    _input:
      description: The value.
      type: raw
      required: true

EXAMPLES: |
  - name: Show the value
    ansible.builtin.debug:
      msg: "{{ inventory_hostname | redis_ha.sentinel.printable }}"

RETURN:
  _value:
    description: The text.
    type: str
