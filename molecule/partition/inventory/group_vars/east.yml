# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# The controller loses the master before Sentinel is told anything.
# `step` is the moment of the cut: the beginning of a step, or a kind of entry of the timeline.
# There is one case for each state in which the servers can be. `tests/unit/plugins/module_utils/_move/test_failover.py` lets every step fail, in a model.
---
cases:
  - case: {name: master lost before anything, step: discover, cut: controller, host: master}
    outcome: refused
    error: node_unreachable
  - case: {name: master lost while priorities are raised, step: priority_raised, cut: controller, host: master, options: {promotion: sentinel}}
    outcome: refused
    error: node_unreachable
  - case: {name: master lost at the last look, step: recheck, cut: controller, host: master}
    outcome: refused
    error: node_unreachable
  - case: {name: master lost before the fence, step: fence, cut: controller, host: master, heal_s: 3}
    outcome: aborted
    error: fence_failed
  # The run revokes a demotion that gets no answer, and begins again. How it ends depends on how far it is when the network is fixed.
  - case: {name: master lost behind the fence, step: catch_up, cut: controller, host: master, heal_s: 2}
    outcome: switched
    or: [[aborted, demotion_lost], [aborted, fence_failed]]
  - case: {name: master lost behind the fence for long, step: catch_up, cut: controller, host: master}
    outcome: unknown
    error: demotion_in_doubt
  - case: {name: the order to demote is lost, step: demote, cut: orders, host: master, heal_s: 3}
    outcome: aborted
    error: fence_failed
    or: [[aborted, demotion_lost], [aborted, node_unreachable], [switched, null]]
  - case: {name: the answer to it is lost, step: demote, cut: replies, host: master, heal_s: 1.5}
    outcome: switched
