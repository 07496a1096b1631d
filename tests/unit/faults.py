# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What can go wrong between the module and a server of the model."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address

Command = tuple[Any, ...]


class Killed(BaseException):
    """The module was killed: from here on it sends nothing."""


@dataclass
class Fault:
    """Something that goes wrong with an exchange, which is a group of commands that are sent together.

    ``kind`` is one of

    - ``refuse``: the server answers with an error,
    - ``lose_before``, ``lose_after``: the connection closes before or after the server has executed the exchange,
    - ``hang_before``, ``hang_after``: no answer comes; the exchange was not executed, or was executed,
    - ``late``: no answer comes, and the exchange is executed ``delay_s`` later,
    - ``freeze``: the Sentinel stalls for ``delay_s``, and then executes the exchange,
    - ``die_before``, ``die_after``: the server dies,
    - ``kill_before``, ``kill_after``: the module is killed,
    - ``stall``: the module stalls for ``delay_s`` before it sends,
    - ``stall_after``: the module stalls for ``delay_s`` before it reads the answer,
    - ``split``: the first ``head`` commands are executed at once, and the rest ``delay_s`` later; all are answered,
    - ``run``: ``action`` is called before the exchange is executed; nothing is wrong by itself.
    """

    kind: str
    word: str
    """The fault strikes an exchange only if one of its commands contains this text."""
    server: Address | None = None
    alone: bool = False
    """Whether the fault strikes only a command that is sent alone."""
    skip: int = 0
    times: int = 1
    delay_s: float = 0.0
    head: int = 0
    error: str = "ERR refused by the test"
    action: Callable[[], object] | None = None
    struck: int = 0

    def strikes(self, server: Address, commands: list[Command]) -> bool:
        """Whether the fault strikes this exchange."""
        if self.server not in (None, server) or not any(self.word in text(command) for command in commands):
            return False
        if self.alone and len(commands) > 1:
            return False
        if self.skip > 0:
            self.skip -= 1
            return False
        if self.times <= 0:
            return False
        self.times -= 1
        self.struck += 1
        return True


def text(command: Command) -> str:
    """A command as one line."""
    return " ".join(map(str, command))
