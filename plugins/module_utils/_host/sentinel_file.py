# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compares a sentinel.conf with what its Sentinel runs.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from typing import List, Sequence

from .comparison import PENDING, Agreement, Difference, agreement
from .config import last_value
from .directives import USER, Line, Values, login_with, values_of

_DEFAULTS = {"down-after-milliseconds": "30000", "failover-timeout": "180000", "parallel-syncs": "1"}


def sentinel_edits(lines: Sequence[Line], running: Values) -> List[Difference]:
    """Return the pending edits of a sentinel.conf. A Sentinel saves each ``SENTINEL SET``, so nothing is unsaved.

    The names, also those of ``running``, are ``MASTER OPTION``, as that command takes them.
    """
    saved: Values = {}
    for words in (words for name, words in lines if name == "sentinel" and len(words) > 2):
        option, master = words[0].lower(), words[1]
        if option == "monitor":
            saved.update({f"{master} {name}": value for name, value in _DEFAULTS.items()})
            saved[f"{master} quorum"] = words[-1]
        else:
            saved[f"{master} {option}"] = words[2]
    edited = (name for name in running if agreement(name, saved, running) is Agreement.DIFFERENT)
    return [Difference(name, PENDING, running[name], saved[name]) for name in edited]


def overrides_requirepass(lines: Sequence[Line]) -> bool:
    """Return whether a line ``user default`` lets that user log in, but does not ask for the file's ``requirepass``."""
    password = last_value(lines, "requirepass")
    login = set(values_of(lines, "").get(f"{USER}default", "").split())
    return bool(password) and "on" in login and not login.issuperset(login_with(password, "").split())
