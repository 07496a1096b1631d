# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# The controller loses the leading Sentinel, or a Sentinel loses the others.
# `step` is the moment of the cut: the beginning of a step, or a kind of entry of the timeline.
# There is one case for each state in which the servers can be. `tests/unit/plugins/module_utils/_move/test_failover.py` lets every step fail, in a model.
---
cases:
  - case: {name: leader lost before anything, step: discover, cut: controller_sentinel, host: sibling}
    outcome: switched
  - case: {name: leader lost before the fence, step: recheck, cut: controller_sentinel, host: leader, heal_s: 4}
    outcome: refused
    error: sentinels_missing
  - case: {name: leader lost behind the fence, step: fence, cut: controller_sentinel, host: leader, heal_s: 4}
    outcome: switched
    # No other Sentinel is told to fail over until it is certain that the leader has not taken the order.
    gap_s: 8
  # The leader may have the order. Then nobody else is told, and the next run finishes the move. Or a look before the order finds that the leader is
  # gone. Then another Sentinel leads.
  - case: {name: leader lost at the trigger, step: trigger, cut: controller_sentinel, host: leader, options: {timeout: 6}}
    outcome: unknown
    error: promotion_timeout
    or: [[incomplete, left_to_do]]
    gap_s: 40
  - case: {name: leader lost once it leads, step: promote, cut: controller_sentinel, host: leader, options: {timeout: 6}}
    outcome: incomplete
    error: left_to_do
  - case: {name: leader lost before the hello, step: announce, cut: controller_sentinel, host: leader, options: {timeout: 6}}
    outcome: incomplete
    error: left_to_do
  - case: {name: leader lost for a moment before the hello, step: announce, cut: controller_sentinel, host: leader, heal_s: 1}
    outcome: switched
  - case: {name: leader lost once it has heard, step: announced, cut: controller_sentinel, host: leader, heal_s: 2}
    outcome: switched
  - case: {name: a Sentinel lost that is to be told, step: announced, cut: controller_sentinel, host: target, heal_s: 4}
    outcome: switched
  - case: {name: leader lost once Sentinel promotes, step: promote, cut: controller_sentinel, host: leader, options: {timeout: 6, promotion: sentinel}}
    outcome: incomplete
    error: left_to_do
  - case: {name: leader lost while the others agree, step: agree, cut: controller_sentinel, host: leader, heal_s: 2, options: {promotion: sentinel}}
    outcome: switched
  - case: {name: leader lost in the end, step: settle, cut: controller_sentinel, host: leader, heal_s: 2}
    outcome: switched
  - case: {name: a Sentinel without the others, step: trigger, cut: sentinels, host: target, heal_s: 4}
    outcome: switched
  - case: {name: the leader without the others, step: trigger, cut: sentinels, host: leader, heal_s: 4}
    outcome: switched
  - case: {name: the leader without the others while Sentinel promotes, step: trigger, cut: sentinels, host: leader, heal_s: 4, options: {promotion: sentinel}}
    outcome: switched
  - case: {name: the leader without the others at the hello, step: announce, cut: sentinels, host: leader, heal_s: 4}
    outcome: switched
  - case: {name: the leader's host without the others, step: trigger, cut: peers, host: leader, heal_s: 2}
    outcome: switched
