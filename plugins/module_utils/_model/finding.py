# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The finding of a check: ok, warning or critical, with a reason and a remedy.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from .address import Address
from .command_line import Remedy
from .error_table import ERRORS
from .errors import RefusedError
from .text_enum import TextEnum
from .wording import joined_by_fault

NOT_KNOWN = "not known: "


class Status(TextEnum):
    """The severity of a finding."""

    OK = "ok"
    WARNING = "warning"
    CRITICAL = "critical"


OK, WARNING, CRITICAL = Status.OK, Status.WARNING, Status.CRITICAL


@dataclass(frozen=True)
class Check:
    """One finding of a check.

    Attributes:
        name: The error code with which it refuses a switchover, if it has one. ``health_check`` puts the name of the
            check here.
        status: How bad it is.
        detail: What was found, and where.
        remedy: What to do about it; empty if nothing is wrong.
        differences: The rows of a table: setting, master, replica, consequence. Only checks that compare have some.
        servers: The servers that the finding is about, so that no code has to look for them in ``detail``.
        caused_by: The name of the check that reports the root cause, if this finding is only a symptom.
        waived_by: Another check whose waiver also accepts this finding.
    """

    name: str
    status: Status
    detail: str
    remedy: str = ""
    differences: tuple[Mapping[str, str], ...] = field(default=(), hash=False)
    servers: tuple[Address, ...] = field(default=(), compare=False)
    caused_by: str = field(default="", compare=False)
    waived_by: str = field(default="", compare=False)

    def about(self, *servers: Address) -> Check:
        """Return a copy of the finding that records which servers it concerns."""
        return replace(self, servers=servers)

    def as_result(self) -> dict[str, Any]:
        """Convert the finding to plain values, because Ansible rejects an enum in a result."""
        table = {"differences": [dict(row) for row in self.differences]} if self.differences else {}
        return {"name": self.name, "status": str(self.status), "detail": self.detail, "remedy": self.remedy, **table}

    def as_reason(self) -> dict[str, Any]:
        """Return the finding as a dictionary for ``seen.reasons``, the result key that lists why a run was refused."""
        return {**self.as_result(), "servers": [str(server) for server in self.servers]}

    def as_row(self) -> dict[str, Any]:
        """Return the finding as ``health_check`` and ``status_info`` return it, with every documented key."""
        return {"differences": [], **self.as_reason(), "caused_by": self.caused_by, "waived_by": self.waived_by}


def ok(detail: str) -> Check:
    return Check("", OK, detail)


def not_known(reason: str) -> Check:
    """Return a passing finding which says that the check lacked information. That alone never fails a check."""
    return ok(NOT_KNOWN + reason)


def finding(status: Status, detail: str, remedy: str) -> Check:
    """Return a warning or critical finding that has no error code."""
    return Check("", status, detail, remedy)


def refusal(code: str, detail: str, remedy: str = "") -> Check:
    """Return a critical finding that blocks a switchover. ``remedy`` defaults to the code's in ``error_table.py``."""
    return Check(code, CRITICAL, detail, remedy or ERRORS[code].remedy)


def critical(checks: Iterable[Check]) -> list[Check]:
    """Return only the critical findings."""
    return [check for check in checks if check.status == CRITICAL]


def refuse(checks: Sequence[Check], consequences: Sequence[Check] = ()) -> RefusedError:
    """Return (not raise) one ``RefusedError`` that combines the failed ``checks``, with the first one's error code.

    ``consequences`` are findings that merely follow from those failures. They are listed in the result key
    ``seen.reasons``, but not in the message.
    """
    given = dict.fromkeys(check.remedy for check in checks)
    remedies = [remedy for remedy in given if not any(remedy in other and remedy != other for other in given)]
    return RefusedError(
        checks[0].name,
        joined_by_fault(check.detail for check in checks),
        Remedy(*remedies),
        phase="check",
        seen={"reasons": [check.as_reason() for check in (*checks, *consequences)]},
    )
