# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The checks that warn of a set-up which the operator may have chosen on purpose.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

MAY_BE_DELIBERATE = frozenset({"persistence", "sentinel_placement"})
"""Checks that only warn, and only before a switchover.

Their warnings can be waived. ``status_info`` has no ``waivers`` option, so it leaves these checks out.
"""
