# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Documentation of the option for a short result. It must match BRIEF in module_utils/_ansible/answers.py."""

from __future__ import annotations


class ModuleDocFragment:
    """The option that every public module has."""

    DOCUMENTATION = r"""
options:
  brief:
    description:
      - Whether to return only C(msg), the outcome and any problems. Use it to keep the output of ad-hoc commands short.
      - Timelines, plans, snapshots and passed checks are left out, so a report cannot be built from the result. A
        switchover does not print its usual steps.
    type: bool
    default: false
"""
