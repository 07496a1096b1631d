# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the result of any task has.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import dataclass

from .._common.results import NOT_KNOWN_WHY, Result
from .parser import Message


@dataclass(frozen=True)
class TaskResult:
    """The result of a task. It is false if the task has not run.

    Attributes:
        raw: The result as the task returned it.
        item: The item, if this is one result of a loop.
        results: The result for each item, if the task is a loop.
    """

    raw: Result
    changed: bool
    failed: bool
    unreachable: bool
    error: str
    msg: Message
    remedy: str
    notes: tuple[str, ...]
    item: str
    results: tuple[TaskResult, ...]

    def __bool__(self) -> bool:
        return bool(self.raw)

    @property
    def reason(self) -> str:
        """The message of a task that has failed; never empty."""
        return self.msg or NOT_KNOWN_WHY

    def failure(self, final_key: str) -> str:
        """Why a module has failed; empty if it has not, or has not run.

        ``failed`` does not tell it after ``failed_when: false``, and a module that was killed or crashed returns no ``error`` either.

        Args:
            final_key: A key that the module returns whenever it comes to its end.
        """
        return self.reason if self and (final_key not in self.raw or self.error or self.failed) else ""
