#!/usr/bin/python
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Documentation of the action plugin record_moves, which does the work."""

from __future__ import annotations

DOCUMENTATION = r"""
module: record_moves
short_description: '[INTERNAL] Store moves before the end of a maintenance window'
version_added: 1.0.0
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.internal
  - redis_ha.sentinel.attributes
description:
  - Stores on the controller which masters are about to move, and then what became of them, so that an interrupted run
    leaves a record.
  - Writes nothing in check mode.
options:
  window:
    description:
      - As for M(redis_ha.sentinel.close_window).
    type: dict
    required: true
  planned:
    description:
      - The moves that are about to be made, each with C(name) and C(old_master). A run that is cut short names them
        as it exits. They are also stored beside the history, if there is one.
    type: list
    elements: dict
  results:
    description:
      - The results of those moves.
    type: list
    elements: dict
  state:
    description:
      - The state of a rolling maintenance, for its state file. Its new moves are added to the history.
    type: dict
"""

EXAMPLES = r"""
- name: Record the planned moves
  redis_ha.sentinel.record_moves:
    window:
      role: drain
      guard: "{{ guard }}"
    planned: "{{ plan.masters }}"
"""

RETURN = r"""
msg:
  description: Why the state file could not be written.
  returned: failure
  type: str
"""
