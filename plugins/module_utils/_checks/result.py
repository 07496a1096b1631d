# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The result of one check: ok, warning or critical, with a reason and a remedy.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from .._model.errors import RefusedError

OK = "ok"
WARNING = "warning"
CRITICAL = "critical"


@dataclass(frozen=True)
class Check:
    """One named check.

    Attributes:
        name: What was looked at; also the error code when it fails.
        status: ``ok``, ``warning`` or ``critical``.
        detail: What was found, and where.
        remedy: What to do about it; empty if nothing is wrong.
        differences: The rows of a table: setting, master, replica, consequence. Only checks that compare have some.
    """

    name: str
    status: str
    detail: str
    remedy: str = ""
    differences: tuple[Mapping[str, str], ...] = field(default=(), hash=False)

    def as_result(self) -> dict[str, Any]:
        table = {"differences": [dict(row) for row in self.differences]} if self.differences else {}
        return {"name": self.name, "status": self.status, "detail": self.detail, "remedy": self.remedy, **table}


def critical(checks: Iterable[Check]) -> list[Check]:
    """The checks that failed."""
    return [check for check in checks if check.status == CRITICAL]


def joined(addresses: Iterable[object]) -> str:
    return ", ".join(str(address) for address in addresses)


def refuse(checks: Sequence[Check]) -> RefusedError:
    """Return one error that names every failed check."""
    remedies = list(dict.fromkeys(check.remedy for check in checks if check.remedy))
    return RefusedError(
        checks[0].name,
        "; ".join(dict.fromkeys(check.detail for check in checks)),
        " ".join(remedies),
        phase="check",
        seen={"reasons": [check.as_result() for check in checks]},
    )
