# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: drain_course
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 0.1.0
  short_description: '[INTERNAL] What the role drain makes of what the module said'
  description:
    - Decides for the role P(redis_ha.sentinel.drain#role) whether to go on, and whether it has failed.
  positional: _input, cause
  extends_documentation_fragment:
    - redis_ha.sentinel.internal
  options:
    cause:
      description:
        - The message of a task of the role that has failed.
      type: str
      default: ""
    _input:
      description:
        - What M(redis_ha.sentinel.drain) returned in check mode, before.
      type: dict
      required: true
    moved:
      description:
        - What it returned when it moved the masters. Empty where it was not asked to.
      type: dict
      default: {}
    after:
      description:
        - What it returned in check mode, afterwards. Empty where it was not asked to.
      type: dict
      default: {}
    stop_on_failure:
      description:
        - Whether nothing is begun if a master cannot be moved.
      type: bool
      default: false
    approval:
      description:
        - What the first task of the role has found of an approved plan.
      type: dict
      default: {}

EXAMPLES: |
  - name: Fail if a master is still on the hosts
    ansible.builtin.fail:
      msg: "{{ (planned | redis_ha.sentinel.drain_course(moved)).failure }}"
    when: (planned | redis_ha.sentinel.drain_course(moved)).failure | length > 0

RETURN:
  _value:
    description: Whether to C(stop) before anything is moved, why the role has failed (C(failure)), and the C(summary) for the next node of a workflow.
    type: dict
