# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Documentation of what the modules that write a report share."""

from __future__ import annotations


class ModuleDocFragment:
    """Where the files go, and who is named in them."""

    DOCUMENTATION = r"""
attributes:
  check_mode:
    description: Changes nothing on any server.
    support: partial
    details:
      - Writes the files in check mode, too, because a plan also has a report.
options:
  operator:
    description:
      - The operator's name to show in the report.
    type: str
    default: ""
  job:
    description:
      - The automation controller job to show in the report.
    type: str
    default: ""
  directory:
    description:
      - Output directory on the controller. It is created if it does not exist.
    type: path
    required: true
  formats:
    description:
      - Which files to write.
    type: list
    elements: str
    choices: [html, markdown]
    required: true
"""
