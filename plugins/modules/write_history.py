#!/usr/bin/python
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Documentation of the action plugin write_history, which does the work."""

from __future__ import annotations

DOCUMENTATION = r"""
module: write_history
short_description: '[INTERNAL] Add moves to the move log'
version_added: 0.1.0
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.internal
description:
  - Serves the roles of this collection. Appends one line for each move to a file on the controller, in one write.
options:
  file:
    description:
      - The move log. A relative path begins in the folder in which Ansible was started.
    type: str
    required: true
  moves:
    description:
      - The results of the moves, each with the C(name) of its master.
    type: list
    elements: dict
    required: true
  role:
    description:
      - The role that has made the moves.
    type: str
    required: true
  deployment:
    description:
      - The host that stands for the deployment in a fleet.
    type: str
    default: ""
  report_files:
    description:
      - The files of the report, by their format.
    type: dict
    default: {}
attributes:
  check_mode:
    description: Writes in check mode, too. The roles do not call it then.
    support: none
"""

EXAMPLES = r"""
- name: Add to the move log
  redis_ha.sentinel.write_history:
    file: ~/moves.jsonl
    role: drain
    moves: "{{ drained.masters }}"
"""

RETURN = r"""
unwritten:
  description: Why the lines could not be written; empty if they were.
  returned: always
  type: str
"""
