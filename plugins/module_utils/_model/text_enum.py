# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The base of enums whose members are words that users type or read.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from enum import Enum


class TextEnum(str, Enum):
    """An enum whose members equal their values, and print as them on every Python version.

    ``enum.StrEnum`` needs Python 3.11.

    Results, argument specs and variables take ``str(member)``: ansible-core 2.19 and later refuses types that it does
    not know.
    """

    def __str__(self) -> str:
        return str(self.value)


def text_or_none(member: TextEnum | None) -> str | None:
    """Convert an enum member to a plain string for a module result. ``None`` stays ``None``."""
    return None if member is None else str(member)
