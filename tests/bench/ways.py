# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The former name of `bench.strategies`."""

from bench.strategies import DOWN_AFTER_MS, MASTER, wait_ready

__all__ = ["DOWN_AFTER_MS", "MASTER", "wait_ready"]
