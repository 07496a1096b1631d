# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Former names, until their users import them from where they are now."""

from .main import planned

__all__ = ["planned"]
