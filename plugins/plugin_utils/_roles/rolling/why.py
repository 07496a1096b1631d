# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Why a server has not come back after its maintenance, from what the module ask_host has seen on its host.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from ..._common.text import clean, inert
from ..._records.parser import parse
from .containers import in_words
from .look import Look, Server

_TIMEOUT = " If it needs longer to load its data, raise TimeoutStartSec in that unit."


@dataclass(frozen=True)
class Seen:
    """What the host has shown of one server.

    Attributes:
        state: The state of its unit, such as ``active/running``; empty if it has none.
        job: Whether systemd is still about to start or stop the unit.
        skipped: Whether systemd has not started the unit because of a condition.
        loses_password: Whether its ``aclfile`` overrides its ``requirepass``.
        said: Its last warnings and errors, without secrets.
    """

    state: str
    result: str
    job: bool
    skipped: bool
    listens: bool
    loses_password: bool
    said: tuple[str, ...]

    @property
    def is_down(self) -> bool:
        return not self.listens and bool(re.match("failed|inactive|activating|.*/auto-restart", self.state))

    @property
    def has_given_up(self) -> bool:
        """Return whether systemd has tried to start the unit, and will not try again."""
        return not self.job and (self.state.startswith("failed") or (self.skipped and self.is_down))

    @property
    def is_starting(self) -> bool:
        return not self.listens and (self.job or self.state.startswith("activating"))


@dataclass(frozen=True)
class Why:
    """The result of the steps ``await_start`` and ``explain`` on one host.

    Attributes:
        run_began_s: Identifies the run, because a play may have several.
        causes: What the host shows about each server that is down or has logged an error.
        down: The addresses of the servers that are down. ``given_up`` has those that systemd will not start again.
    """

    run_began_s: str
    causes: tuple[str, ...]
    down: tuple[str, ...]
    given_up: tuple[str, ...]
    is_starting: bool


def question(look: Look, age_s: float) -> dict[str, Any]:
    """Return the option ``why`` of the module ask_host for a host whose maintenance began ``age_s`` ago."""
    servers = [{"port": it.port, "service": look.service_of(it), "file": look.file_of(it)} for it in look.servers]
    return {"age_s": int(age_s) + 1, "servers": servers}


def read_why(look: Look, answers: Sequence[object], run_began_s: str) -> Why:
    """Read the module's answer, which has an entry for each server."""
    seen = {server: parse(Seen, answer) for server, answer in zip(look.servers, answers)}
    return Why(
        run_began_s,
        causes=tuple(
            filter(None, (_cause(server, in_words(look.service_of(server)), it) for server, it in seen.items()))
        ),
        down=tuple(server.address for server, it in seen.items() if it.is_down),
        given_up=tuple(server.address for server, it in seen.items() if it.has_given_up),
        is_starting=any(it.is_starting for it in seen.values()),
    )


def _cause(server: Server, service: str, seen: Seen) -> str:
    sentences = [f"{server.address} is down: {_standing(service, seen)}"] * seen.is_down
    if seen.has_given_up and seen.listens:
        sentences.append(f"Another process listens on the port of {server.address}, and {_standing(service, seen)}")
    if seen.loses_password:
        sentences.append(
            f"{server.address} ignores its requirepass, because it has an aclfile. Give the user default that password there."
        )
    if seen.said:
        # The first line also serves as the report's headline.
        sentences.append("Its log says:" if sentences else f"{server.address} has logged errors:")
    # The journal is read first, but the end of a process follows its cause.
    said = sorted(seen.said, key=lambda line: "process exited" in line)
    return "\n".join([*sentences, *(f"    {inert(clean(line))}" for line in said)])


def _standing(service: str, seen: Seen) -> str:
    if seen.skipped:
        return f"systemd has not started {service}, because a condition of that unit is not met."
    if seen.result in ("", "success"):
        return f"systemd is still starting {service}." if seen.is_starting else f"{service} is stopped."
    again = ", and is being started again" * ("auto-restart" in seen.state)
    return f"{service} has failed ({seen.result}){again}.{_TIMEOUT * (seen.result == 'timeout')}"
