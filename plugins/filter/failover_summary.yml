# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: failover_summary
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 0.1.0
  short_description: '[INTERNAL] A failover in a few flat values'
  description:
    - Turns what M(redis_ha.sentinel.failover) returned into what the next node of a workflow, or one line of a history, carries.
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
    report_files:
      description:
        - Where the report is, by its format.
      type: dict
      default: {}

EXAMPLES: |
  - name: Export the result
    ansible.builtin.set_stats:
      data:
        moved: "{{ moved | redis_ha.sentinel.failover_summary('mymaster') }}"

RETURN:
  _value:
    description: The values.
    type: dict
