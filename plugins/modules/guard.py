#!/usr/bin/python
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Documentation of the action plugin guard, which does the work."""

from __future__ import annotations

DOCUMENTATION = r"""
module: guard
short_description: '[INTERNAL] Read the options of a role, and refuse what the run would not follow'
version_added: 1.0.0
author:
  - The redis_ha.sentinel authors (@redis-ha)
description:
  - Serves the roles and playbooks of this collection. It asks no server.
  - Reads each option of a role once, with the reader that the modules use. A blank extra variable counts as not given.
  - Refuses a variable that is set but undefined, a value that cannot be read, and a near miss of a valid name, for
    which it suggests that name.
  - In a playbook of this collection that changes something, it refuses each extra variable that is an option of another
    playbook.
  - A variable of something else is not refused if the variable C(redis_ha_other_variables) lists its name.
  - A run is refused unless it has the extra variables that C(redis_ha_required_variables) names. A printed command that
    runs hooks sets it.
  - Shows the request in one line.
  - Says whether the role runs in check mode, by the command line or by the keyword C(check_mode) of the task, its role,
    its block or its play.
extends_documentation_fragment:
  - redis_ha.sentinel.internal
  - redis_ha.sentinel.attributes
options:
  role:
    description:
      - The role whose options are read.
    type: str
  connection:
    description:
      - Whether to check the options of the connection although no role is named.
    type: bool
    default: false
  request:
    description:
      - The options of the move, by name. They are shown in one line.
    type: dict
  waivers:
    description:
      - Names of checks whose failure is accepted; a text separated by commas will do.
    type: raw
  playbook:
    description:
      - The name of the playbook of this collection that runs, or whether one runs. Such a playbook takes options by
        their own names.
      - Defaults to the variable C(redis_ha_playbook).
    type: raw
  enters:
    description:
      - Whether this is the first task of a role that goes on with RV(next_tasks). In a play of the user, a refusal is
        then left to those tasks.
    type: bool
    default: false
  selects:
    description:
      - Whether to choose among the hosts of C(--limit), in place of all checks.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Refuse unknown variables
  redis_ha.sentinel.guard:
    waivers: "{{ precheck_waivers }}"
"""

RETURN = r"""
check_mode:
  description: Whether the role may only plan.
  returned: when nothing is refused
  type: bool
  sample: false
next_tasks:
  description: The task file with which the role goes on.
  returned: with O(enters)
  type: str
began_s:
  description: The moment from which durations count, in seconds since 1970.
  returned: when nothing is refused
  type: float
options:
  description: The options of the role, by their names without its prefix.
  returned: when a role is named
  type: dict
move:
  description: The options of the role's moves, by the names that M(redis_ha.sentinel.failover) has for them.
  returned: when a role is named
  type: dict
precheck:
  description: The options of the pre-check.
  returned: when the role runs it
  type: dict
postcheck:
  description: The options of the post-check.
  returned: when the role runs it
  type: dict
report:
  description: The options of the report that a blank extra variable would hide.
  returned: when a role is named
  type: dict
msg:
  description: The request in one line, or why it is refused.
  returned: when there is something to say
  type: str
  sample: "Options for mymaster: target not set; avoid not set; expected_master not set"
"""
