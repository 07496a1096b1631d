# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: name_list
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 1.0.0
  short_description: '[INTERNAL] A list of names, also from a text separated by commas'
  description:
    - A survey knows no lists. A text separated by commas is one, too.
  positional: _input
  extends_documentation_fragment:
    - redis_ha.sentinel.internal
  options:
    _input:
      description:
        - The list, or the text.
      type: raw
      required: true

EXAMPLES: |
  - name: Show the names
    ansible.builtin.debug:
      msg: "{{ 'known_replicas, pause_budget' | redis_ha.sentinel.name_list }}"

RETURN:
  _value:
    description: The names, without what is empty.
    type: list
    elements: str
