# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Takes the lock of a rolling maintenance, and leaves a process behind that holds it.

On the controller, that process lives as long as the run. On a delegate it cannot see the run, so it ends after
``LEASE_S``, and the controller keeps starting new ones. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import os
import signal
import socket
import time
from collections.abc import Mapping, Sequence
from contextlib import closing
from dataclasses import dataclass

from .._model.address import Address, parse_address
from .._model.errors import failure
from .._model.replies import parse_client_list
from .._model.rolling_lock import holders, lock_name
from .background import detach
from .pool import ConnectionPool

BEAT_S = 0.5
"""How often each connection is used. That also opens it again after a switchover has closed it."""
LEASE_S = 12.0
_ANSWER_S = 2.0


@dataclass(frozen=True)
class Claim:
    """What a run asks for.

    Attributes:
        turn: Rises with each claim of the ``run``.
        maintained: The addresses of the servers that it may take down from now on.
        is_checked: Whether to look for other runs.
        controller: The name of the machine on which ``pid``, the process of Ansible, and ``file`` are.
        file: The run deletes it to withdraw the claim.
        groups: The nodes of each master; empty if they have to be asked for.
    """

    run: str
    turn: int
    maintained: Sequence[str]
    is_checked: bool
    controller: str
    pid: int
    file: str
    groups: Sequence[Sequence[str]] = ()

    def stands(self) -> bool:
        """Return whether the run is on this machine, is alive, and has not withdrawn the claim."""
        try:
            os.kill(self.pid, 0)
        except OSError:
            return False
        return self.controller == socket.gethostname() and os.path.exists(self.file)


def hold(pool: ConnectionPool, claim: Claim, groups: Sequence[Sequence[str]]) -> bool:
    """Lock the nodes of these masters. Return whether the lock will end unless the claim is repeated.

    This closes ``pool``.

    Raises:
        RefusedError: Another run holds the lock.
    """
    names = {
        parse_address(node): lock_name(claim.run, claim.turn, (it for it in nodes if it in claim.maintained))
        for nodes in groups
        for node in nodes
    }
    is_leased = not claim.stands()
    # A run that only waits must not show itself, or the holder would take it for a rival.
    _refuse_others(pool, claim, list(names))
    # The holder would keep these connections open.
    pool.close()
    wait, ready = os.pipe()
    holder = detach(lambda: _beat(pool.another(), names, ready, None if is_leased else claim))
    os.close(ready)
    os.read(wait, 1)
    os.close(wait)
    try:
        with closing(pool.another()) as again:
            _refuse_others(again, claim, list(names))
    except BaseException:
        os.kill(holder, signal.SIGKILL)
        raise
    return is_leased


def _refuse_others(pool: ConnectionPool, claim: Claim, nodes: Sequence[Address]) -> None:
    asked = nodes if claim.is_checked else ()
    listings = pool.gather(asked, lambda node: pool.node(node).query("CLIENT", "LIST", timeout_s=_ANSWER_S))
    for node, listing in listings.items():
        for run, row in holders(parse_client_list(listing) if isinstance(listing, str) else ()).items():
            if run != claim.run:
                raise failure(
                    "another_maintenance",
                    f"another rolling maintenance is running: its connection to {node} comes from {row.host}",
                )


def _beat(pool: ConnectionPool, names: Mapping[Address, str], ready: int, claim: Claim | None) -> None:
    """Keep the connections named and in use, while the ``claim`` stands, or without one until the lease ends."""

    def beat() -> None:
        pool.gather(names, lambda node: pool.lock(node).query("CLIENT", "SETNAME", names[node], timeout_s=_ANSWER_S))

    end_s = time.monotonic() + LEASE_S
    beat()
    os.close(ready)
    beaten_s = time.monotonic()
    while claim.stands() if claim else time.monotonic() < end_s:
        if time.monotonic() - beaten_s >= BEAT_S:
            beat()
            beaten_s = time.monotonic()
        time.sleep(BEAT_S / 5)
