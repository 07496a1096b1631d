#!/usr/bin/python
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Documentation of the action plugin say, which does the work."""

from __future__ import annotations

DOCUMENTATION = r"""
module: say
short_description: '[INTERNAL] Show lines as they are, and fail with a message'
version_added: 1.0.0
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.internal
  - redis_ha.sentinel.attributes
description:
  - Serves the roles of this collection. It prints no JSON, so a command in a line can be pasted.
options:
  lines:
    description:
      - The lines to show.
    type: list
    elements: str
  warning:
    description:
      - A warning to show after the lines.
    type: str
  failure:
    description:
      - The message with which the task fails, after the lines. If it is empty, the task does not fail.
    type: str
  error:
    description:
      - The error code of the failure.
    type: str
  remedy:
    description:
      - What to do about the failure.
    type: str
  defer_remedy:
    description:
      - Whether the role rescues the failure, and fails with its message at the end. Then this task shows neither
        O(failure) nor O(remedy).
    type: bool
    default: false
    version_added: 1.3.0
"""

EXAMPLES = r"""
- name: Show the result
  redis_ha.sentinel.say:
    lines: ["2 moves."]
"""

RETURN = r"""
msg:
  description: The lines, or the message of the failure.
  returned: always
  type: raw
"""
