# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The formats of what the collection stores and reads again later: history, state file, baseline and the plan in AWX's artifacts.

Raise a number only if an earlier release would misread the new format. A new key needs no new number. Pure. This module is private to the
collection redis_ha.sentinel.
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
    """Stored data has a format that this release does not read. The message goes on after the name of the data."""


def require_format(data: Mapping[str, Any], newest: int) -> None:
    """Refuse data of a later release. Data without the key ``format`` is of a release that wrote none.

    Raises:
        FormatError: The format is newer than ``newest``, or no format at all.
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
            f"has format {number}, and this release of redis_ha.sentinel reads up to format {newest}. Upgrade the collection"
        )
