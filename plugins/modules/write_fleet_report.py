#!/usr/bin/python
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Documentation of the action plugin write_fleet_report, which does the work."""

from __future__ import annotations

DOCUMENTATION = r"""
module: write_fleet_report
short_description: '[INTERNAL] Write one report on many deployments'
version_added: 1.0.0
author:
  - The redis_ha.sentinel authors (@redis-ha)
description:
  - Serves the role P(redis_ha.sentinel.fleet#role), whose options are documented there. Runs on the controller, whatever the host of the task is.
extends_documentation_fragment:
  - redis_ha.sentinel.internal
  - redis_ha.sentinel.report_files
options:
  entries:
    description:
      - What each deployment handed on, the C(fleet_result) that the role leaves.
    type: list
    elements: dict
    required: true
  set_stats:
    description:
      - Whether to export the Markdown report as the artifact C(redis_ha_report).
    type: bool
    default: false
  expected:
    description:
      - The deployments that it is about. One without an entry is shown as not begun.
    type: list
    elements: str
    default: []
  title:
    description:
      - Title of the report. If empty, a general one.
    type: str
    default: ""
  name:
    description:
      - Name of the files, without an ending. If empty, C(fleet) and the time in UTC.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Write one report on all deployments of the play
  redis_ha.sentinel.write_fleet_report:
    entries: "{{ ansible_play_hosts_all | map('extract', hostvars) | map(attribute='fleet_result') }}"
    directory: ./reports
    formats: [html]
  run_once: true
"""

RETURN = r"""
files:
  description: Path of each file, by its format.
  returned: success
  type: dict
  sample: {html: /srv/reports/fleet-20261127T031500Z.html}
headline:
  description: What happened, in some sentences.
  returned: success
  type: str
  sample: "5 deployments, 5 masters: 5 switched. No acknowledged write was lost. Writes paused for 23 ms at most."
lines:
  description: The same for a terminal, with a line for each master.
  returned: success
  type: list
  elements: str
done:
  description: Whether nothing is left to do on any of them.
  returned: success
  type: bool
"""
