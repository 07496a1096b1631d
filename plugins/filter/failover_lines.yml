# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: failover_lines
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 0.1.0
  short_description: '[INTERNAL] What came of a failover, as lines that a person can read'
  description:
    - Turns what M(redis_ha.sentinel.failover) returned into lines, the headline first.
  positional: _input
  extends_documentation_fragment:
    - redis_ha.sentinel.internal
  options:
    _input:
      description:
        - What M(redis_ha.sentinel.failover) returned.
      type: dict
      required: true
    master_name:
      description:
        - Name of the master, as Sentinel knows it.
      type: str
      required: true
    headline:
      description:
        - What happened, in one sentence. If empty, it is made of outcome and addresses.
      type: str
      default: ""
    report_files:
      description:
        - Where the report is, by its format.
      type: dict
      default: {}

EXAMPLES: |
  - name: Show the result
    ansible.builtin.debug:
      msg: "{{ moved | redis_ha.sentinel.failover_lines('mymaster') }}"

RETURN:
  _value:
    description: The lines.
    type: list
    elements: str
