# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: switch
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 1.0.0
  short_description: '[INTERNAL] A value as true or false, as validation reads it'
  description:
    - Ansible's validation takes V(y) and V(t) for true, and its filter C(bool) takes them for false.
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
      msg: "{{ 'y' | redis_ha.sentinel.switch }}"

RETURN:
  _value:
    description: Whether the value is true.
    type: bool
