#!/usr/bin/python
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Documentation of the action plugin write_report, which does the work."""

from __future__ import annotations

DOCUMENTATION = r"""
module: write_report
short_description: '[INTERNAL] Write the report on one failover, or on many deployments'
version_added: 1.0.0
author:
  - The redis_ha.sentinel authors (@redis-ha)
description:
  - Serves the role P(redis_ha.sentinel.report#role), whose options are documented there. Runs on the controller,
    whatever the host of the task is.
extends_documentation_fragment:
  - redis_ha.sentinel.internal
  - redis_ha.sentinel.report_files
options:
  result:
    description:
      - What M(redis_ha.sentinel.failover) returned, failed or not. An empty dictionary says that it was not run.
      - Required without O(entries).
    type: dict
  entries:
    description:
      - The C(fleet_result) of each deployment. The report is then on all of them.
    type: list
    elements: dict
  expected:
    description:
      - The deployments that O(entries) are about. One without an entry is shown as not begun.
    type: list
    elements: str
    default: []
  set_stats:
    description:
      - Whether to export the Markdown report as the artifact C(redis_ha_report).
    type: bool
    default: false
  before:
    description:
      - What M(redis_ha.sentinel.health_check) returned before.
    type: dict
    default: {}
  after:
    description:
      - What M(redis_ha.sentinel.health_check) returned after.
    type: dict
    default: {}
  master_name:
    description:
      - Name of the master, as Sentinel knows it. If empty, it is the one that events in the result name.
    type: str
    default: ""
  failure:
    description:
      - What went wrong around the failover.
    type: str
    default: ""
  title:
    description:
      - Title of the report. If empty, it is made of the master's name.
    type: str
    default: ""
  drill:
    description:
      - What the role P(redis_ha.sentinel.drill#role) left in C(drill_result). The report is then on that automatic
        failover. O(result) is the planned move that gave the master back, and is shown beside it.
    type: dict
    default: {}
  name:
    description:
      - Name of the files, without an ending. If empty, it is made of the master's name, O(host) and the time in UTC.
    type: str
    default: ""
  host:
    description:
      - The host of the play that the report is on. Set it if each host has a report of its own, because their masters
        may have the same name.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Write the report
  redis_ha.sentinel.write_report:
    result: "{{ moved }}"
    master_name: mymaster
    directory: ./reports
    formats: [html]
"""

RETURN = r"""
files:
  description: Path of each file, by its format.
  returned: success
  type: dict
  sample: {html: /srv/reports/mymaster-20261127T031500Z.html}
headline:
  description: What happened, in one sentence.
  returned: success
  type: str
  sample: "mymaster was moved from 192.0.2.11:6379 to 192.0.2.12:6379. No acknowledged write was lost."
lines:
  description: The same for a terminal, with a line for each master.
  returned: with O(entries)
  type: list
  elements: str
done:
  description: Whether nothing is left to do on any deployment.
  returned: with O(entries)
  type: bool
"""
