#!/usr/bin/python
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Documentation of the action plugin write_moves_report, which does the work."""

from __future__ import annotations

DOCUMENTATION = r"""
module: write_moves_report
short_description: '[INTERNAL] Write the report on a drain, a move back or a rolling maintenance'
version_added: 0.1.0
author:
  - The redis_ha.sentinel authors (@redis-ha)
description:
  - Serves the roles that may move many masters. Runs on the controller, whatever the host of the task is.
extends_documentation_fragment:
  - redis_ha.sentinel.internal
  - redis_ha.sentinel.report_files
options:
  verdict:
    description:
      - What the filter P(redis_ha.sentinel.window_verdict#filter) has returned.
    type: dict
    required: true
  host:
    description:
      - The host that stands for the deployment in a fleet.
    type: str
    default: ""
  name_ends_with_host:
    description:
      - Whether O(host) is added to O(name), because the reports of several hosts are given the same name.
    type: bool
    default: false
  title:
    description:
      - Title of the report. If empty, a general one.
    type: str
    default: ""
  name:
    description:
      - Name of the files, without an ending. If empty, the name of the role and the time in UTC.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Write the report
  redis_ha.sentinel.write_moves_report:
    verdict: "{{ seen | redis_ha.sentinel.window_verdict }}"
    directory: ./reports
    formats: [html]
  run_once: true
"""

RETURN = r"""
files:
  description: Path of each file, by its format.
  returned: success
  type: dict
  sample: {html: /srv/reports/drain-20261127T031500Z.html}
headline:
  description: What happened, in some sentences.
  returned: success
  type: str
  sample: "5 moves. No acknowledged write was lost."
"""
