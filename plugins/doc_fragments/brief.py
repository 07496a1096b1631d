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
      - Whether to return only a summary for the terminal, with C(msg), the outcome and any problems.
      - Timelines, plans, snapshots and passed checks are omitted, even where they are documented as always returned. A move does not show its usual steps. A
        report cannot be built from a brief result.
    type: bool
    default: false
"""
