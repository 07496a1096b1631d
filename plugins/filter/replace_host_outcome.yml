# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


---
DOCUMENTATION:
  name: replace_host_outcome
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 0.1.0
  short_description: '[INTERNAL] What the replacement of a host comes to'
  description:
    - Makes the plan in words, the steps of the report, and the exported result from the results of the role's tasks.
  positional: _input, options, check_mode
  extends_documentation_fragment:
    - redis_ha.sentinel.internal
  options:
    _input:
      description: The results of the tasks, by step.
      type: dict
      required: true
    options:
      description: The options of the role.
      type: dict
      required: true
    check_mode:
      description: Whether the role only plans.
      type: bool
      required: true

EXAMPLES: |
  - name: Show the plan
    ansible.builtin.debug:
      msg: "{{ (results | redis_ha.sentinel.replace_host_outcome(options, true)).plan }}"

RETURN:
  _value:
    description: C(has_work), C(plan), C(window) and C(artifact).
    type: dict
