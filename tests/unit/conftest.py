# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The unit tests make millions of small objects. With Python's own threshold, garbage collections take an eighth of their time."""

from __future__ import annotations

import gc

gc.set_threshold(100_000)
