# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""How a run has ended.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .text_enum import TextEnum


class Outcome(TextEnum):
    """How a run ended: the values of the result key ``outcome``."""

    SWITCHED = "switched"
    UNCHANGED = "unchanged"
    PLANNED = "planned"
    REFUSED = "refused"
    ABORTED = "aborted"
    INCOMPLETE = "incomplete"
    UNKNOWN = "unknown"
