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
  - Reads the role's own variables. The first host of a batch does the work, and the others get its result.
  - The steps V(look), V(upgrade), V(restart), V(start_servers), V(await_start) and V(explain) run on each host itself.
  - In check mode, the role runs only V(look) and V(plan).
options:
  steps:
    description:
      - The steps to run, in this order, or lists of them. After a late server, the remaining lists are left out.
    type: list
    elements: raw
    required: true
"""

EXAMPLES = r"""
- name: Check that the deployment can do without the host
  redis_ha.sentinel.rolling_steps:
    steps: [check]
  throttle: 1
"""

RETURN = r"""
ran:
  description: The steps that have run.
  returned: by the steps of a batch
  type: list
  elements: str
is_late:
  description: Whether the wait for the servers has seen no progress, so that the hosts must be asked why.
  returned: by the steps of a batch
  type: bool
"""
