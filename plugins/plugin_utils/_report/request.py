# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The request of a switchover as a sentence. It leaves out every option that has its default.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence

from ...module_utils._model.move_options import MOVE_OPTIONS
from .._common.text import clean
from .._terminal.host_names import HostNames
from .parse import ParsedRun, format_option

PHRASES = {
    "target": "to {}",
    "avoid": "away from {}",
    "prefer": "preferably to {}",
    "not_after": "with the deadline {}",
    "strategy": "with the strategy {}",
    "promotion": "with promotion by {}",
    "accept_loss": "even if writes are lost",
    "waivers": "waiving {}",
    "min_sentinels": "if at least {} of the Sentinels can answer",
    "max_lag_bytes": "with a lag of at most {} bytes",
    "catch_up_timeout": "with at most {} s to catch up",
    "timeout": "with a timeout of {} s",
    "rewrite_config": "without rewriting configuration files",
    "save_roles": "saving changed roles",
    "disconnect_clients": "disconnecting clients {}",
    "client_libraries": "with clients that use {}",
}
"""Option -> its phrase in the sentence. Other options are never shown, because they may be secret."""

_PLACES = ("target", "avoid", "prefer")


def request_sentence(run: ParsedRun, names: HostNames) -> str:
    """Describe the user's options in a sentence ("You asked to move ..."); empty if the result has no request."""
    if not run.request:
        return ""
    phrases = {name: phrase for name in PHRASES if (phrase := _phrase(name, run.request.get(name), names))}
    move = f"You asked to move {run.name or 'the master'}"
    joint = " " if phrases.keys() & {"target", "avoid"} else ", "
    sentence = f"{move}{joint}{', '.join(phrases.values())}." if phrases else f"{move}."
    # A role sets this option by itself after it has shown a plan, so it is not put down to the user.
    expected = names.in_text(clean(run.request.get("expected_master")))
    return f"{sentence} The master was expected at {expected}." if expected else sentence


def _phrase(name: str, value: object, names: HostNames) -> str:
    default = MOVE_OPTIONS[name].default if name in MOVE_OPTIONS else None
    if isinstance(value, bool):
        return PHRASES[name] if value != bool(default) and "{}" not in PHRASES[name] else ""
    words = list(filter(None, map(format_option, value if isinstance(value, (list, tuple)) else [value])))
    if not words or words == [format_option(default)] or "{}" not in PHRASES[name]:
        return ""
    return PHRASES[name].format(_enumerated([names.in_text(word) for word in words] if name in _PLACES else words))


def _enumerated(words: Sequence[str]) -> str:
    return " and ".join(filter(None, (", ".join(words[:-1]), words[-1])))
