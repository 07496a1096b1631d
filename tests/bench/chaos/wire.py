# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A client that costs next to no processor time, so that many trials can run in parallel."""

from __future__ import annotations

import socket
from typing import Any, Self

from lab.clients.recorder_writer import parse_address


class RefusedError(OSError):
    """The server has answered with an error."""


class Wire:
    """One connection. Every failure is an `OSError`."""

    def __init__(self, address: str, timeout_s: float) -> None:
        self.address = address
        self._socket = socket.create_connection(parse_address(address), timeout_s)
        self._replies = self._socket.makefile("rb")

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_error: object) -> None:
        self._replies.close()
        self._socket.close()

    def ask(self, command: str) -> Any:
        """Send a command whose words have no blanks, and return the reply."""
        self._socket.sendall(f"{command}\r\n".encode())
        return self._read()

    def _read(self) -> Any:
        line = self._replies.readline().decode()
        if not line.endswith("\r\n"):
            raise ConnectionError(f"{self.address} has closed the connection")
        kind, rest = line[0], line[1:-2]
        if kind == "-":
            raise RefusedError(rest)
        if kind in "+:":
            return rest
        if rest == "-1":
            return None
        if kind == "*":
            return [self._read() for _item in range(int(rest))]
        return self._replies.read(int(rest) + 2)[:-2].decode()


def answer(address: str, command: str, timeout_s: float = 10.0) -> Any:
    """Return the reply to one command, or `None` if the server gives none."""
    try:
        with Wire(address, timeout_s) as wire:
            return wire.ask(command)
    except OSError:
        return None
