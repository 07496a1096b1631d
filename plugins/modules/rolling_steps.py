#!/usr/bin/python
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Documentation of the action plugin rolling_steps, which does the work."""

from __future__ import annotations

DOCUMENTATION = r"""
module: rolling_steps
short_description: '[INTERNAL] Run the steps before or after the maintenance of some hosts'
version_added: 1.0.0
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.internal
  - redis_ha.sentinel.attributes
description:
  - Serves the role P(redis_ha.sentinel.rolling#role). Runs the modules of each step, and writes the state file.
  - Ends early if a step fails, if a hook or a call on a host is due, or before a step that may change the servers.
  - The role does not run it in check mode.
options:
  window:
    description:
      - As for M(redis_ha.sentinel.close_window).
    type: dict
    required: true
  batch:
    description:
      - The limits, the addresses of the hosts, and the text of the state file.
    type: dict
    required: true
  steps:
    description:
      - The steps to run, in this order. Without any, the task is skipped and keeps the previous result.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Check that the deployment can do without the host
  redis_ha.sentinel.rolling_steps:
    window: "{{ window }}"
    batch: "{{ batch }}"
    steps: [copy_to_finish, finish, put_back, check, copy_to_drain, drain, put_back_with_role, wait_for_aof]
"""

RETURN = r"""
stop:
  description: Why the maintenance has to stop; empty if it goes on.
  returned: always
  type: str
left:
  description: The steps that have not run.
  returned: always
  type: list
  elements: str
calls:
  description: The calls of the script that keeps pending edits, which the role must make next.
  returned: always
  type: list
  elements: dict
is_hook_due:
  description: Whether the role must run a hook next.
  returned: always
  type: bool
goes_on:
  description: Whether there is a stop, a step, a call or a hook left for the role.
  returned: always
  type: bool
seen:
  description: The results of the modules for this batch so far.
  returned: always
  type: dict
end:
  description: The result of the role if the maintenance has to stop; otherwise empty.
  returned: always
  type: dict
"""
