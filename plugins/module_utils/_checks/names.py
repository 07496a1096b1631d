# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Former names, until their users import them from where they are now."""

from .registry import CHECKS
from .takeover_data import DATA

__all__ = ["CHECK_NAMES", "DATA"]
CHECK_NAMES = tuple(CHECKS)
