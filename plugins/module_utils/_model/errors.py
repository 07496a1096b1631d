# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The classes of errors: those that the user sees, and those of a single server. The codes are in ``error_table.py``.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from typing import Any

from .error_table import ERRORS
from .text_enum import TextEnum


class FailoverError(Exception):
    """An error that the user sees.

    Args:
        code: The error code of the documentation, for example ``master_unknown``.
        message: One sentence: what is wrong, and where.
        remedy: What to do now.
        phase: The phase of the failover in which the error happened; empty outside of a failover.
        seen: What was seen last, as plain data for the result.
    """

    outcome = "refused"

    def __init__(
        self, code: str, message: str, remedy: str, phase: str = "", seen: dict[str, Any] | None = None
    ) -> None:
        super().__init__(message)
        self.code = code
        self.message = message
        self.remedy = remedy
        self.phase = phase
        self.seen = seen or {}

    @property
    def sentence(self) -> str:
        """Return the message followed by the remedy, for the result's ``msg``."""
        end = "" if self.message.endswith("?") else "."
        return f"{self.message.rstrip('.')}{end} {self.remedy}"


class RefusedError(FailoverError):
    """The operation was refused before it began, so the master has not changed."""

    outcome = "refused"


class AbortedError(FailoverError):
    """The switchover was started and rolled back. The old master is still the master."""

    outcome = "aborted"


class IncompleteError(FailoverError):
    """The operation was only partly completed. Usually the master has changed, but a later step failed."""

    outcome = "incomplete"


class UnknownOutcomeError(FailoverError):
    """The module could not find out whether the switchover succeeded. The switchover may still finish by itself."""

    outcome = "unknown"


_CLASSES = {
    error_class.outcome: error_class
    for error_class in (RefusedError, AbortedError, IncompleteError, UnknownOutcomeError)
}


def failure(
    key: str, message: str, seen: dict[str, Any] | None = None, *, remedy: str = "", **values: object
) -> FailoverError:
    """Build the exception for a row of ``error_table.py``.

    The row's outcome selects the exception class. A row without an outcome gives a ``RefusedError``.

    Args:
        key: The key of the row, usually the error code.
        message: One sentence: what is wrong, and where.
        seen: What was seen last, as plain data for the result.
        remedy: What to do, if the caller knows better than the row.
        values: The values for the names in braces in the row's remedy.
    """
    row = ERRORS[key]
    return _CLASSES.get(row.outcome, RefusedError)(row.code, message, remedy or row.remedy.format(**values), seen=seen)


class ErrorKind(TextEnum):
    """The specific cause of a failed query, for causes that need another remedy or prove something about the server."""

    OTHER = "other"
    REFUSED = "refused"
    """``ECONNREFUSED``: the host is up, and nothing listens on the port, unless a firewall sent that answer."""
    NO_REPLY = "no_reply"
    NO_CONTACT = "no_contact"
    NO_ROUTE = "no_route"
    HANDSHAKE_CLOSED = "handshake_closed"
    """A TLS connection was closed without a reason: by a server that rejects us, or by a proxy whose server is gone."""
    DEFAULT_ADDRESS = "default_address"
    NOT_A_SENTINEL = "not_a_sentinel"
    OTHER_SERVICE = "other_service"
    BUSY = "busy"
    """A script, a function or a module's command has run for too long, and the server refuses other commands."""
    PROTECTED_MODE = "protected_mode"
    PASSWORD_MISSING = "password_missing"
    PASSWORD_UNEXPECTED = "password_unexpected"
    CERTIFICATE_UNKNOWN_CA = "certificate_unknown_ca"
    CERTIFICATE_EXPIRED = "certificate_expired"
    CERTIFICATE_WRONG_HOST = "certificate_wrong_host"
    CERTIFICATE_NOT_YET_VALID = "certificate_not_yet_valid"
    CERTIFICATE_NONCONFORMING = "certificate_nonconforming"


class ServerError(Exception):
    """A server gave no usable answer: it could not be asked, or it answered with an error."""

    address: str
    message: str
    kind = ErrorKind.OTHER


class LinkError(ServerError):
    """A server could not be reached, did not answer in time, or rejected the connection.

    Args:
        address: ``host:port`` of the server, as Sentinel or the user names it.
        message: Why it could not be asked, in words.
        sent: Whether the command may have reached the server. ``False`` proves that it was never received.
        kind: The cause, for the choice of a remedy.
    """

    code = "unreachable"

    def __init__(self, address: str, message: str, sent: bool = False, kind: ErrorKind = ErrorKind.OTHER) -> None:
        super().__init__(f"{address}: {message}")
        self.address = address
        self.message = message
        self.sent = sent
        self.kind = kind


class AuthError(LinkError):
    """A server refused the user name or password, or demands a login."""

    code = "auth"


class TlsError(LinkError):
    """The TLS handshake failed: unknown CA, expired certificate, wrong name, no client certificate."""

    code = "tls"


class ReplyError(ServerError):
    """A server answered with an error.

    Args:
        address: ``host:port`` of the server.
        prefix: The first word of the error, for example ``NOPERM``, ``NOGOODSLAVE`` or ``ERR``.
        message: The rest of the error.
    """

    def __init__(self, address: str, prefix: str, message: str) -> None:
        super().__init__(f"{address}: {prefix} {message}")
        self.address = address
        self.prefix = prefix
        self.kind = ErrorKind.BUSY if prefix == "BUSY" else self.kind
        self.message = message
