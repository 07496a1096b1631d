# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The attributes that modules share. A module overrides ``support`` and adds ``details`` where it differs."""

from __future__ import annotations


class ModuleDocFragment:
    """The attributes."""

    DOCUMENTATION = r"""
attributes:
  check_mode:
    description: Can run in check mode, without changing any server.
    support: full
  diff_mode:
    description: Returns details on what has changed, or would change in check mode, when in diff mode.
    support: none
"""

    IDEMPOTENT = r"""
attributes:
  idempotent:
    description: A second run with the same options changes nothing.
    support: full
"""

    NO_ASYNC = r"""
attributes:
  async:
    description: Can run in the background.
    support: none
"""
