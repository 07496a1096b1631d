# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The former place of ``second_master``.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from . import second_master as former_second_master

# Former names, until their users have the new ones.
demote = former_second_master.demote
