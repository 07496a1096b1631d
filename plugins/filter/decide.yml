# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: decide
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 1.0.0
  short_description: '[INTERNAL] What a role does next, and its result'
  description:
    - Takes the options of a role and the results of its tasks so far. The task files read their conditions and messages
      from the answer.
  positional: _input, role
  extends_documentation_fragment:
    - redis_ha.sentinel.internal
  options:
    _input:
      description:
        - The options and results.
      type: raw
      required: true
    role:
      description:
        - The role that asks, and for P(redis_ha.sentinel.rolling#role) also its stage. Further arguments go to the
          function of that role.
      type: str
      required: true
      choices:
        - after_move
        - approval
        - batch
        - batch_failure
        - deferral
        - drain
        - drill
        - failover
        - fleet
        - fleet_unfinished
        - hook_cause
        - move_back
        - move_back_drained
        - move_back_result
        - pinned_moves
        - postcheck
        - precheck
        - recover
        - replace_host
        - rolling_connection
        - rolling_end
        - rolling_give_back
        - rolling_hook
        - rolling_plan
        - status

EXAMPLES: |
  - name: Show the plan
    ansible.builtin.debug:
      msg: "{{ (results | redis_ha.sentinel.decide('drill')).plan }}"

RETURN:
  _value:
    description: The decisions. The keys depend on the role.
    type: dict
