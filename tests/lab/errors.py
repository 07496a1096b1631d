# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What can go wrong in the lab."""

from __future__ import annotations

import os
from pathlib import Path


class LabError(Exception):
    """The lab cannot do what it was asked to do. The message says why, and what to do."""


class NotAvailableError(LabError):
    """This machine lacks something and cannot get it. The message says how to install it. Tests that need it are skipped."""


SKIPPED_FILE = "REDIS_HA_SKIPPED_FILE"
"""The environment variable that names a file. The file gets a line for each test or linter that was skipped, and `noxfile.py` reads it."""


def may_skip(missing: NotAvailableError) -> bool:
    """Return whether the caller may go on without this: not where CI=true. If so, note it for `noxfile.py`, which reports it at its end."""
    if os.environ.get("CI") == "true":
        return False
    if path := os.environ.get(SKIPPED_FILE):
        with Path(path).open("a") as lines:
            lines.write(" ".join(str(missing).splitlines()) + "\n")
    return True
