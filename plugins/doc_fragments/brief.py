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
      - Whether to return only what a person at a terminal needs. That is C(msg), the outcome, and whatever is not well.
      - Timelines, plans, snapshots and checks that passed are left out, also where they are documented as always returned. A move does not show its
        usual steps either. No report can be made of such a result.
    type: bool
    default: false
"""
