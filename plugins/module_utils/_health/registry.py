# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Former names, until their users import them from where they are now."""

from .main import examine

__all__ = ["examine"]
