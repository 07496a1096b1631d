# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The thread that receives the events of one Sentinel.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import contextlib
import selectors
import socket
import threading
import time
from typing import Any, Callable

from .._model.address import Address
from .._model.errors import LinkError
from .._model.replies import Event, parse_event

# redis_py.py reports a missing redis-py, before any connection is made.
with contextlib.suppress(ImportError):
    from redis import exceptions as redis_errors


LONGEST_HOLD_S = 0.5
"""The longest time that a listener thread stays suspended during a write pause.

A longer pause has gone wrong, and then the events matter more than speed.
"""


def is_message(reply: Any, kind: str, length: int) -> bool:
    """Return whether a pub/sub reply is a list of ``length`` strings that starts with ``kind``, such as ``message``."""
    is_text = isinstance(reply, list) and all(isinstance(word, str) for word in reply)
    return is_text and len(reply) == length and reply[0] == kind


class Listener:
    """A thread that passes each event of one Sentinel to ``on_event``, with the monotonic time at which it was read."""

    def __init__(self, address: Address, connection: Any, on_event: Callable[[Address, float, Event], None]) -> None:
        self.address = address
        self._connection = connection
        self._on_event = on_event
        self._ended = False
        self._reading = threading.Lock()
        self._released = threading.Event()
        self._released.set()
        self._thread = threading.Thread(target=self._listen, name=f"events of {address}", daemon=True)

    def start(self) -> None:
        """Subscribe, wait for the confirmation, and start the thread that listens.

        Raises:
            LinkError: The Sentinel cannot be reached, or does not permit the subscription. A failover also works
                without events.
        """
        try:
            self._connection.connect()
            self._connection.send_command("PSUBSCRIBE", "*")
            self._connection.read_response()
        except (redis_errors.RedisError, OSError) as error:
            self._connection.disconnect()
            raise LinkError(str(self.address), f"subscribing to its events failed: {error}") from error
        self._bell, self._rung = socket.socketpair()
        self._selector = selectors.DefaultSelector()
        self._selector.register(self._connection._sock, selectors.EVENT_READ)
        self._selector.register(self._rung, selectors.EVENT_READ)
        self._thread.start()

    def stop(self) -> None:
        """Stop listening, and wait until the thread has ended."""
        self._ended = True
        self.release()
        self._ring()
        self._thread.join()
        self._selector.close()
        self._bell.close()
        self._rung.close()
        self._connection.disconnect()

    def hold(self) -> None:
        """Suspend the listener thread until ``release``. Meanwhile the caller can fetch events itself with ``read``."""
        self._released.clear()
        self._ring()

    def release(self) -> None:
        self._released.set()

    def read(self, timeout_s: float) -> bool:
        """Wait up to ``timeout_s`` for Sentinel events in the calling thread, and pass them to ``on_event``.

        Return ``False`` without waiting if the listener thread is not suspended, or the subscription has ended.
        """
        with self._reading:
            if self._released.is_set() or self._ended:
                return False
            self._pass_on(timeout_s)
        return True

    def _ring(self) -> None:
        with contextlib.suppress(OSError):
            self._bell.send(b"!")

    def _listen(self) -> None:
        while True:
            if not self._released.wait(LONGEST_HOLD_S):
                self.release()
            with self._reading:
                self._pass_on(0)
            if self._ended:
                return
            if any(key.fileobj is self._rung for key, _events in self._selector.select()):
                self._rung.recv(64)

    def _pass_on(self, timeout_s: float) -> None:
        try:
            while not self._ended and self._connection.can_read(timeout_s):
                timeout_s = 0
                message = self._connection.read_response()
                if is_message(message, "pmessage", 4):
                    self._on_event(self.address, time.monotonic(), parse_event(message[2], message[3]))
        except (redis_errors.RedisError, OSError):
            self._ended = True
            self._connection.disconnect()
            self._on_event(
                self.address,
                time.monotonic(),
                Event("events-lost", "the connection to the Sentinel was lost", "", None),
            )
