# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The address of a server.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Any

DEFAULT_SENTINEL_PORT = 26379

CLOSED_PORT = 1
"""A port on which nothing listens. It replaces a TLS node's own port when the node is made a replica of itself.

Connecting to its real port, the node would block for 5 s per attempt, waiting for its own reply (``syncWithMaster``;
seen on Redis 7.0 and Valkey 9.1).
"""


@dataclass(frozen=True, order=True)
class Address:
    """Where a server is: a host name or an IP address, and a port (1 to 65535)."""

    host: str
    port: int

    def __str__(self) -> str:
        return f"[{self.host}]:{self.port}" if ":" in self.host else f"{self.host}:{self.port}"

    def as_result(self) -> dict[str, Any]:
        """Return the address as a dictionary with ``host`` and ``port``, for a module result."""
        return {"host": self.host, "port": self.port}


def parse_address(text: str, default_port: int | None = None) -> Address:
    """Read ``host:port``, ``[ipv6]:port`` or, with a default port, ``host`` alone.

    Raises:
        ValueError: The text is not an address; the message says why.
    """
    found = re.fullmatch(
        r"\[(?P<bracketed>[^\[\]]+)\](?::(?P<port6>\d+))?|(?P<plain>[^:\[\]\s]+)(?::(?P<port>\d+))?", text.strip()
    )
    if found is None:
        raise ValueError(f"{text!r} is not host:port (an IPv6 address is written [address]:port)")
    host = found["bracketed"] or found["plain"]
    port_text = found["port6"] or found["port"]
    if port_text is None and default_port is None:
        raise ValueError(f"{text!r} has no port: write host:port")
    port = int(port_text) if port_text is not None else int(default_port or 0)
    if not 1 <= port <= 65535:
        raise ValueError(f"{text!r}: the port must be from 1 to 65535")
    try:
        # The socket module encodes every host in this way. Its own error for a host that it cannot encode would not
        # name the host.
        host.encode("idna")
    except UnicodeError as error:
        raise ValueError(f"{text!r}: this is not a valid host name ({error})") from error
    return Address(host, port)
