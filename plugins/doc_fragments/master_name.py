# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Documentation of the option of the modules that work on one master."""

from __future__ import annotations


class ModuleDocFragment:
    """The name of the master."""

    DOCUMENTATION = r"""
options:
  master_name:
    description:
      - Name of the master in Sentinel, as in C(sentinel monitor mymaster ...).
    type: str
    required: true
"""
