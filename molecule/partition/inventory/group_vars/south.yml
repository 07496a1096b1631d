# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# The controller loses the old master after its demotion.
# `step` is the moment of the cut: the beginning of a step, or a kind of entry of the timeline.
# There is one case for each state in which the servers can be. `tests/unit/plugins/module_utils/_move/test_failover.py` lets every step fail, in a model.
---
cases:
  - case: {name: master lost before the trigger, step: trigger, cut: controller, host: master, options: {timeout: 6}}
    outcome: incomplete
    error: left_to_do
  - case: {name: master lost in the promotion, step: promote, cut: controller, host: master, options: {timeout: 6}}
    outcome: incomplete
    error: left_to_do
  - case: {name: master lost once the replica is promoted, step: promoted, cut: controller, host: master, options: {timeout: 6}}
    outcome: incomplete
    error: left_to_do
  - case: {name: master lost while the Sentinels agree, step: agree, cut: controller, host: master, options: {timeout: 6, promotion: sentinel}}
    outcome: incomplete
    error: left_to_do
  - case: {name: master lost while the others follow, step: follow, cut: controller, host: master, options: {timeout: 6}}
    outcome: incomplete
    error: left_to_do
  - case: {name: master lost before its clients are disconnected, step: disconnect, cut: controller, host: master}
    outcome: incomplete
    error: left_to_do
  - case: {name: master lost in the end, step: settle, cut: controller, host: master}
    outcome: incomplete
    error: left_to_do
