# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Translates the errors of redis-py, of TLS and of sockets into errors that say what is wrong.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import contextlib
import errno
import socket
import ssl
from collections.abc import Iterable

from .._model.address import Address
from .._model.errors import AuthError, ErrorKind, LinkError, ReplyError, TlsError
from .._state.access import MAY_LACK_TLS, MAY_NEED_TLS
from .bounded_reads import REPLY_NOT_ENDED
from .options import Access
from .tls import KINDS_BY_VERIFY_CODE, refusal

# redis_py.py reports a missing redis-py, before any connection is made.
with contextlib.suppress(ImportError):
    from redis import exceptions as redis_errors


_PREFIXES = {
    "NoPermissionError": "NOPERM",
    "ReadOnlyError": "READONLY",
    "BusyLoadingError": "LOADING",
    "ExecAbortError": "EXECABORT",
    "MasterDownError": "MASTERDOWN",
    "AuthenticationError": "NOAUTH",
    "AuthenticationWrongNumberOfArgsError": "NOAUTH",
}
_LOGIN_KINDS = {"protected mode": ErrorKind.PROTECTED_MODE, "without any password": ErrorKind.PASSWORD_UNEXPECTED}


class ClosedError(LinkError):
    """The server closed a connection that was open."""


class _FullError(LinkError):
    """The server has reached its ``maxclients``. It closes a further connection without reading what was sent."""

    code = "clients"


def reply_error(address: Address, user: str, error: BaseException) -> ReplyError:
    """Convert redis-py's exception for an error reply to a ``ReplyError``.

    redis-py removes the first word of the errors that it knows; it is restored here. Servers before 7.2 do not name the
    user, so the name is filled in.
    """
    text = str(error).replace("this user has no permissions", f"user {user} has no permissions")
    first, _space, rest = text.partition(" ")
    prefix = _PREFIXES.get(type(error).__name__)
    if first.isupper() and first.isalpha() and len(first) > 2:
        return ReplyError(str(address), first, rest)
    return ReplyError(str(address), prefix or "ERR", text)


def link_error(address: Address, access: Access, error: BaseException, sent: bool, answered: bool) -> LinkError:
    """Convert a redis-py or socket exception to a ``LinkError`` that explains the cause.

    Args:
        address: The server.
        access: How the connection logs in.
        error: The error.
        sent: Whether the command may have reached the server.
        answered: Whether the server has answered anything on this connection.
    """
    name = str(address)
    causes = list(_causes(error))
    # Once the server has answered, the handshake is over. A TLS error then only means that the connection ended.
    handshake = access.tls is not None and not (sent and answered)
    known = (
        _login_error(name, causes, access)
        or (_handshake_error(name, causes) if handshake else None)
        or _network_error(name, causes, sent)
    )
    if known is not None:
        return known
    text = next((cause.strerror for cause in causes if isinstance(cause, OSError) and cause.strerror), str(error))
    if not answered and _is_closed(causes):
        if handshake:
            return TlsError(name, f"the TLS handshake failed: {refusal(error)}", sent, ErrorKind.HANDSHAKE_CLOSED)
        text = f"it closes the connection without an answer, so {MAY_NEED_TLS}"
    return (ClosedError if sent else LinkError)(name, text, sent, _kind_of(error))


def _kind_of(error: BaseException) -> ErrorKind:
    if any(isinstance(cause, ConnectionRefusedError) for cause in _causes(error)):
        return ErrorKind.REFUSED
    return ErrorKind.OTHER_SERVICE if isinstance(error, redis_errors.InvalidResponse) else ErrorKind.OTHER


def _causes(error: BaseException | None) -> Iterable[BaseException]:
    seen: set[int] = set()
    while error is not None and id(error) not in seen:
        seen.add(id(error))
        yield error
        error = error.__cause__ or error.__context__


def _is_closed(causes: Iterable[BaseException]) -> bool:
    """Return whether the server closed a connection that was open."""
    return any(
        isinstance(cause, (ConnectionResetError, BrokenPipeError)) or "closed by server" in str(cause)
        for cause in causes
    )


def _login_error(name: str, causes: Iterable[BaseException], access: Access) -> LinkError | None:
    """Return the error for a rejected login or a reached ``maxclients``, or ``None`` for any other cause."""
    if any("max number of clients" in str(cause) for cause in causes):
        return _FullError(name, "it has as many connections as its maxclients allows", sent=False)
    for cause in causes:
        if isinstance(cause, (redis_errors.AuthenticationError, redis_errors.ResponseError)):
            kind = next((kind for words, kind in _LOGIN_KINDS.items() if words in str(cause)), ErrorKind.OTHER)
            # A server that does not know AUTH quotes the password.
            said = str(cause).partition(", with args beginning with")[0].rstrip(".")
            if not access.password and said == "Authentication required":
                return AuthError(name, "it asks for a password, and none was given", kind=ErrorKind.PASSWORD_MISSING)
            return AuthError(name, f"it refuses the login: {said}{_whitespace_hint(access)}", kind=kind)
    return None


def _whitespace_hint(access: Access) -> str:
    """Return a hint for a login error if the user name or password has whitespace around it, or an empty string.

    Whitespace often comes from a file or a paste. It is not stripped before the login, because it may be intended.
    """
    for what, text in (("password", access.password), ("user name", access.username)):
        if text and text != text.strip():
            blank = "a line break" if text != text.strip("\r\n") else "a blank"
            return f" (the {what} that was given begins or ends with {blank}; if unintended, use Ansible's trim filter)"
    return ""


def _handshake_error(name: str, causes: Iterable[BaseException]) -> LinkError | None:
    for cause in causes:
        if isinstance(cause, ssl.SSLError) and not isinstance(cause, TimeoutError):
            is_closed = isinstance(cause, (ssl.SSLEOFError, ssl.SSLZeroReturnError))
            usual = ErrorKind.HANDSHAKE_CLOSED if is_closed else ErrorKind.OTHER
            kind = KINDS_BY_VERIFY_CODE.get(getattr(cause, "verify_code", 0), usual)
            return TlsError(name, f"the TLS handshake failed: {refusal(cause)}", kind=kind)
    return None


def _network_error(name: str, causes: Iterable[BaseException], sent: bool) -> LinkError | None:
    if any(isinstance(cause, (redis_errors.TimeoutError, socket.timeout)) for cause in causes):
        # A login that gets no answer is part of connecting, but shows that the server has accepted the connection.
        if sent or any(str(cause) == REPLY_NOT_ENDED for cause in causes):
            return LinkError(name, "the reply timed out", sent, ErrorKind.NO_REPLY)
        if any("handshake" in str(cause) for cause in causes):
            return LinkError(name, f"the TLS handshake timed out; perhaps {MAY_LACK_TLS}", sent, ErrorKind.NO_REPLY)
        return LinkError(name, "the connection timed out", sent, ErrorKind.NO_CONTACT)
    for cause in causes:
        if isinstance(cause, socket.gaierror):
            return LinkError(name, f"the name cannot be resolved: {cause.strerror}", sent=False)
        if isinstance(cause, OSError) and cause.errno in (errno.EHOSTUNREACH, errno.ENETUNREACH, errno.EHOSTDOWN):
            return LinkError(name, str(cause.strerror), kind=ErrorKind.NO_ROUTE) if not sent else None
    return None
