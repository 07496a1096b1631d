# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The collection's code for the controller. Nearly every plugin imports it, so it turns on the cache of bytecode.

This package is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ._common.bytecode import keep_bytecode

keep_bytecode(__name__.rpartition(".")[0])
