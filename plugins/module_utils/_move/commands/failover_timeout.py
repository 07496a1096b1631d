# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Lowers the ``failover-timeout`` of one Sentinel for a short time.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

from ..._model.address import Address
from ..._model.errors import LinkError, ServerError, failure
from ..context import Run


@contextmanager
def lowered_failover_timeout(run: Run, sentinel: Address, usual_ms: int, wanted_ms: int) -> Iterator[None]:
    """Lower a Sentinel's ``failover-timeout`` from ``usual_ms`` to ``wanted_ms`` for the ``with`` block.

    Do nothing if ``usual_ms`` is low enough. A failure to restore the value is recorded as work for the operator.

    Raises:
        RefusedError: The Sentinel does not permit it, or does not answer.
    """
    if usual_ms <= wanted_ms:
        yield
        return
    try:
        run.pool.sentinel(sentinel).execute_once(*_setting(run, wanted_ms))
    except ServerError as error:
        if isinstance(error, LinkError) and error.sent:
            _restore(run, sentinel, usual_ms)
        code = "sentinel_unreachable" if isinstance(error, LinkError) else "sentinel_not_permitted"
        raise failure(code, f"the temporary failover-timeout of {wanted_ms} ms was not confirmed: {error}") from error
    try:
        yield
    finally:
        _restore(run, sentinel, usual_ms)


def _restore(run: Run, sentinel: Address, milliseconds: int) -> None:
    """Set a Sentinel's ``failover-timeout`` back to ``milliseconds``. Record a failure as work for the operator."""
    try:
        run.pool.sentinel(sentinel).query(*_setting(run, milliseconds))
    except ServerError as error:
        run.record.setting_not_restored()
        run.left(
            f"set failover-timeout {milliseconds} on Sentinel {sentinel}, because this run's attempt to restore that"
            f" value was not confirmed: {error}"
        )


def _setting(run: Run, milliseconds: int) -> tuple[object, ...]:
    return ("SENTINEL", "SET", run.request.master_name, "failover-timeout", milliseconds)
