#!/usr/bin/python
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Documentation of the action plugin close_window, which does the work."""

from __future__ import annotations

DOCUMENTATION = r"""
module: close_window
short_description: '[INTERNAL] End a maintenance window'
version_added: 1.0.0
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.internal
  - redis_ha.sentinel.attributes
description:
  - Makes the verdict, the failback command, the report, the lines of the history and the artifacts from one record of
    the moves.
  - Completes the record of moves that an interrupted run has left beside the history.
  - Never fails. The role fails afterwards, with RV(failure).
options:
  window:
    description:
      - What the role says of its run. Only C(role) and C(guard), the result of its first task, are required.
      - C(title) is the title of the report, and C(task_files) are the hooks of the role.
      - C(hook_warnings) are added to the notes of a single switchover.
      - C(results) are results of M(redis_ha.sentinel.drain), or results in the form of M(redis_ha.sentinel.failover).
      - C(plan) is the plan of the role. A dry run exports its changes, which bind the next job of a workflow.
      - With C(only_plans), a run outside check mode counts as a dry run. C(planned_loss) begins the headline.
      - C(failure) is a message, or the result of the task that has failed.
      - C(summary) and C(postscript) stand before and after the count of moves, and C(notes) at the end. C(steps) are
        listed in the report.
      - C(changed), C(has_plan) and C(is_unfinished) decide the outcome where the moves do not. With C(is_one_way) no
        failback is offered.
      - C(artifact) is exported as C(redis_ha_ROLE). C(lines) replace the lines for the terminal; C(has_shown_masters)
        shortens them.
      - With C(result), the report is the detailed one on one master. It shows the checks C(before) and C(after), and a
        C(drill). C(checks) are lines to show first, and C(shown_notes) are notes that are on the terminal already.
      - C(topology) is a result of M(redis_ha.sentinel.topology_info) from before the moves.
      - C(state) is the state of a rolling maintenance, which C(stores_state) writes last. C(can_resume) prints the
        command that repeats the run, without its deadline if C(is_late). With C(skips_report), no report is written.
    type: dict
    required: true
  show:
    description:
      - Whether to print RV(msg).
    type: bool
    default: true
"""

EXAMPLES = r"""
- name: Close the maintenance window
  redis_ha.sentinel.close_window:
    window:
      role: drain
      guard: "{{ guard }}"
      results: ["{{ drained }}"]
"""

RETURN = r"""
msg:
  description: The lines for the terminal.
  returned: always
  type: list
  elements: str
failure:
  description: The message with which the role is to fail; empty if all is well.
  returned: always
  type: str
variable:
  description: The variable in which the role is to keep RV(result).
  returned: always
  type: str
result:
  description: The result of the role, which says whether it has failed. That of a failover has the failback command of
    the playbook.
  returned: always
  type: dict
files:
  description: The path of each file of the report, by its format.
  returned: always
  type: dict
headline:
  description: The headline of the report.
  returned: always
  type: str
plan:
  description: The artifact that binds the next job of a workflow to a dry run. Empty if there is none.
  returned: always
  type: dict
artifact:
  description: What is exported for the role.
  returned: always
  type: dict
"""
