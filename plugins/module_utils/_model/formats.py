# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Format versions of the stored data: history, state file, baseline, and the plan in AWX's artifacts.

Raise a number only if an earlier release would misread the new format. A new key needs no new number. Pure. This module
is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from .no_log import is_masked

HISTORY_FORMAT = 1
STATE_FORMAT = 1
BASELINE_FORMAT = 2
PLAN_FORMAT = 1


class FormatError(ValueError):
    """Stored data has a format that this release cannot read.

    The message has no subject ("has format 3, ..."): the caller puts the name of the data in front.
    """


def require_format(data: Mapping[str, Any], newest: int) -> None:
    """Fail if stored data has a newer format version than this release can read.

    Data without the key ``format`` is accepted, because early releases did not write that key.

    Raises:
        FormatError: The format is newer than ``newest``, or is not a positive number.
    """
    named = data.get("format")
    # Ansible masks a number in a result if it equals a password.
    if named is None or is_masked(named):
        return
    number = str(named).strip()
    if not number.isdecimal() or int(number) < 1:
        raise FormatError(
            f"has the format {named!r}, which no release has written. A format is a number, such as {newest}"
        )
    if int(number) > newest:
        raise FormatError(
            f"has format {number}, and this release of redis_ha.sentinel reads up to format {newest}. Upgrade the "
            "collection"
        )
