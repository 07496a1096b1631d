# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# The controller loses a replica, or the master loses its replicas.
# `step` is the moment of the cut: the beginning of a step, or a kind of entry of the timeline.
# There is one case for each state in which the servers can be. `tests/unit/plugins/module_utils/_move/test_failover.py` lets every step fail, in a model.
---
cases:
  - case: {name: target lost at the last look, step: recheck, cut: controller, host: target}
    outcome: refused
    error: node_unreachable
  - case: {name: target lost before the fence, step: fence, cut: controller, host: target}
    outcome: aborted
    error: catch_up_timeout
  # Nobody can tell whether the target has the last writes that the old master acknowledged. So the old master becomes the master again.
  - case: {name: target lost at the demotion, step: demote, cut: controller, host: target}
    outcome: aborted
    error: node_unreachable
  - case: {name: target lost before the trigger, step: trigger, cut: controller, host: target, options: {timeout: 6}}
    outcome: incomplete
    error: left_to_do
    gap_s: 12
  # The Sentinels report the target, which may have become a master or not. So no other node is promoted, and the next run finishes the move.
  - case: {name: target lost in the promotion, step: promote, cut: controller, host: target, options: {timeout: 6}}
    outcome: unknown
    error: promotion_timeout
    # Sentinel fails over by itself about when the timeout ends. On a busy host the module has left the promotion to Sentinel from the start.
    # Or it has stalled after the hello, asks the target before it sends the promotion, and so can roll back.
    or: [[unknown, promotion_in_doubt], [incomplete, left_to_do], [aborted, trigger_refused]]
    gap_s: 40
  - case: {name: target lost before the hello, step: announce, cut: controller, host: target, options: {timeout: 6}}
    outcome: incomplete
    error: left_to_do
    # If the cut is made so quickly that the leader still gets the hello in time, the run rolls back. After a late hello it ends as the case before.
    or: [[aborted, trigger_refused], [unknown, promotion_timeout], [unknown, promotion_in_doubt]]
    gap_s: 40
  - case: {name: target lost while the others follow, step: follow, cut: controller, host: target, options: {timeout: 6}}
    outcome: incomplete
    error: left_to_do
  - case: {name: target lost in the end, step: settle, cut: controller, host: target}
    outcome: incomplete
    error: left_to_do
  - case: {name: sibling lost before its priority is raised, step: steer, cut: controller, host: sibling, options: {promotion: sentinel}}
    outcome: refused
    error: steering_failed
  - case: {name: sibling lost before the fence, step: fence, cut: controller, host: sibling}
    outcome: aborted
    error: catch_up_timeout
  - case: {name: sibling lost before it is told to follow, step: follow, cut: controller, host: sibling, options: {timeout: 15}}
    outcome: incomplete
    error: left_to_do
  - case: {name: sibling lost in the end, step: settle, cut: controller, host: sibling}
    outcome: incomplete
    error: left_to_do
  - case: {name: master without its replicas before the fence, step: discover, cut: replication, host: master, heal_s: 2.5}
    outcome: refused
    error: target_lagging
  - case: {name: master without its replicas behind the fence, step: fence, cut: replication, host: master, heal_s: 2.5}
    outcome: aborted
    error: catch_up_timeout
    # If the applications wrote nothing in between, the replicas have everything.
    or: [[switched, null]]
  - case: {name: master without its replicas once demoted, step: trigger, cut: replication, host: master, heal_s: 2.5}
    outcome: switched
