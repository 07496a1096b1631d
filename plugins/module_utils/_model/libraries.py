# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What is known of client libraries, and which connections are closed at which moment of a move. docs/clients.md has the measurements.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable

from .replies import ClientRow


def blocked_workers(rows: Iterable[ClientRow]) -> list[ClientRow]:
    """The connections to close before a master is demoted.

    ``REPLICAOF`` answers them with ``-UNBLOCKED``, on which workers of Celery and RQ exit. After a closed connection they reconnect.
    Unsent output may be a job that was popped, so such a connection is left open.
    """
    return [row for row in rows if row.is_blocked and row.is_application and not row.has_output]
