# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Imports redis-py, and builds its connections in the same way with every version of it.

No other file builds connections.

By default redis-py repeats a command after a lost connection (ten times in 8.x). A lost reply would then send
``SENTINEL FAILOVER`` twice. So its retries are off. The protocol is always RESP2.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import errno
import functools
import inspect
import socket
import ssl
import sys
import traceback
from typing import Any

from .._model.address import Address
from .bounded_reads import with_bounded_reads
from .options import Access

try:
    import redis
    from redis.connection import Connection, SSLConnection

    REDIS_IMPORT_ERROR = None
except ImportError:
    REDIS_IMPORT_ERROR = traceback.format_exc()

MINIMUM_REDIS_PY = (3, 5)
"""Debian 11 ships 3.5.3. Older versions cannot send a user name."""
MINIMUM_SINCE_PYTHON_3_12 = (4, 3, 4)
"""redis-py 3.5 imports distutils, which Python 3.12 no longer has. This is the oldest version that is tested there."""
_UNUSABLE_ADDRESS = (errno.EADDRNOTAVAIL, errno.EAFNOSUPPORT, errno.ENETUNREACH)


def redis_py_to_install(python: tuple[int, ...] = sys.version_info[:2]) -> str:
    """Return the oldest version of redis-py that works with this version of Python, for example ``3.5``."""
    return ".".join(map(str, MINIMUM_REDIS_PY if python < (3, 12) else MINIMUM_SINCE_PYTHON_3_12))


def redis_py_version() -> tuple[int, ...]:
    """Return the version of redis-py. Parts that are not numbers are left out."""
    return tuple(int(part) for part in redis.__version__.split(".")[:3] if part.isdigit())


def open_connection(address: Address, access: Access, timeout_s: float) -> Any:
    """Return a redis-py connection that is not connected yet."""
    options: dict[str, Any] = {
        "host": address.host,
        "port": address.port,
        "username": access.username,
        "password": access.password,
        "socket_timeout": timeout_s,
        "socket_connect_timeout": timeout_s,
        "socket_keepalive": True,
        "decode_responses": True,
        "encoding_errors": "replace",
    }
    kind: Any = Connection
    if access.tls is not None:
        checks_only_ca = access.tls.validate_certs and not access.tls.check_hostname
        kind = _ca_only_connection() if checks_only_ca else SSLConnection
        options.update(
            ssl_cert_reqs="required" if access.tls.validate_certs else "none",
            ssl_check_hostname=access.tls.validate_certs and access.tls.check_hostname,
            ssl_ca_certs=access.tls.ca_certs,
            ssl_certfile=access.tls.client_cert_file,
            ssl_keyfile=access.tls.client_key_file,
        )
    accepted = _accepted_options(kind)
    if "retry" in accepted:
        from redis.backoff import NoBackoff
        from redis.retry import Retry

        options["retry"] = Retry(NoBackoff(), 0)
    if "protocol" in accepted:
        options["protocol"] = 2
    if "driver_info" in accepted:
        options["driver_info"] = None
    elif "lib_name" in accepted:
        options.update(lib_name=None, lib_version=None)
    connection = with_bounded_reads(kind)(**options)
    if "driver_info" in accepted:
        # redis-py 7.2.0 to 7.4.0 take None for their default, and would send CLIENT SETINFO: one more round trip, and
        # an entry in ACL LOG.
        connection.driver_info = None
    return connection


def connect(connection: Any) -> None:
    """Connect and log in. If that fails for lack of IPv6 or of an IPv6 route, raise the IPv4 address's error.

    redis-py tries each address of a name, and raises the last error. An unusable address comes last, and would hide the
    "connection refused" that shows a stopped server.
    """
    try:
        connection.connect()
    except redis.ConnectionError as error:
        is_unusable = getattr(error.__context__, "errno", None) in _UNUSABLE_ADDRESS
        if not is_unusable or all(row[0] != socket.AF_INET for row in socket.getaddrinfo(connection.host, None)):
            raise
    else:
        return
    # Outside the handler, or the first error would count as a cause of the second. Despite its name, redis-py uses
    # ``socket_type`` as the address family.
    connection.socket_type = socket.AF_INET
    connection.connect()


@functools.cache
def _ca_only_connection() -> Any:
    """Return a connection class that checks the CA but not the host name, as ``redis-cli --cacert`` does.

    redis-py trusts the system's CAs in addition to ``ca_certs``. Without the host name check, it would accept the
    certificate of any public web site.
    """
    plain: Any = Connection

    def connect(connection: Any) -> ssl.SSLSocket:
        context = ssl.create_default_context(cafile=connection.ca_certs or None)
        context.check_hostname = False
        if connection.certfile:
            context.load_cert_chain(connection.certfile, connection.keyfile)
        with plain._connect(connection) as sock:
            return context.wrap_socket(sock, server_hostname=connection.host)

    return type("CaOnlyConnection", (SSLConnection,), {"_connect": connect})


@functools.cache
def _accepted_options(kind: Any) -> set[str]:
    """Return the options that a connection class of redis-py accepts.

    The answer is cached, because finding it takes longer than connecting.
    """
    accepted: set[str] = set()
    for ancestor in kind.__mro__[:-1]:
        accepted.update(inspect.signature(ancestor.__init__).parameters)
    return accepted
