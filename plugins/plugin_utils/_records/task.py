# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The keys that every Ansible task result may have, as a dataclass.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import dataclass

from .._common.results import NOT_KNOWN_WHY, Result
from .parser import Message


@dataclass(frozen=True)
class TaskResult:
    """The registered result of a task. It is falsy if the task has not run.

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
        """Return the error message if the module has failed; empty if it succeeded or was skipped.

        A result without ``final_key`` counts as a failure too: ``failed_when: false`` clears ``failed``, and a module
        that was killed or crashed returns no ``error``.

        Args:
            final_key: A key that the module returns whenever it comes to its end.
        """
        return self.reason if self and (final_key not in self.raw or self.error or self.failed) else ""
