# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: topology_lines
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 1.0.0
  short_description: Format the result of topology_info as text tables
  description:
    - Formats the masters that M(redis_ha.sentinel.topology_info) returns as lines of text. Each master gets a table of
      its nodes and a table of its Sentinels.
  positional: _input
  options:
    _input:
      description:
        - RV(redis_ha.sentinel.topology_info#module:masters) of M(redis_ha.sentinel.topology_info).
      type: dict
      required: true

EXAMPLES: |
  - name: Show the nodes and Sentinels
    ansible.builtin.debug:
      msg: "{{ topology.masters | redis_ha.sentinel.topology_lines }}"

RETURN:
  _value:
    description: The lines.
    type: list
    elements: str
