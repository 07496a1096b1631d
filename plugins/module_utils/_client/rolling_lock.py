# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Takes the lock of a rolling maintenance, and leaves a process behind that holds it.

On the controller, that process lives as long as the run. On a delegate it cannot see the run, so it ends after a
lease. By then the controller has started a module that holds the lock in the foreground, until its SSH session ends.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import os
import signal
import socket
import time
from collections.abc import Mapping, Sequence
from contextlib import closing, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Callable

from .._model.address import Address, parse_address
from .._model.errors import ServerError, failure
from .._model.replies import ClientRow, parse_client_list
from .._model.rolling_lock import holders, lock_name
from .background import detach
from .pool import ConnectionPool

BEAT_S = 0.5
"""How often each connection is used. A use also reopens a connection that a switchover has closed."""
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
        groups: The nodes of each master, if the claim is only renewed.
        lease_s: How long a holder lives that cannot see the run.
    """

    run: str
    turn: int
    maintained: Sequence[str]
    is_checked: bool
    controller: str
    pid: int
    file: str
    groups: Sequence[Sequence[str]] = ()
    lease_s: float = LEASE_S

    def stands(self) -> bool:
        """Return whether the run is on this machine, is alive, and has not withdrawn the claim."""
        try:
            os.kill(self.pid, 0)
        except OSError:
            return False
        # A killed process stays until its parent reaps it. The first process of a container may never do that.
        with suppress(OSError):
            if Path(f"/proc/{self.pid}/stat").read_bytes().rpartition(b") ")[2].startswith(b"Z"):
                return False
        return self.controller == socket.gethostname() and os.path.exists(self.file)


def hold(pool: ConnectionPool, claim: Claim, groups: Sequence[Sequence[str]]) -> bool:
    """Lock the nodes of these masters. Return whether the lock will end unless the claim is renewed.

    This closes ``pool``.

    Raises:
        RefusedError: Another run holds the lock, or no node has accepted it.
    """
    names, is_leased = _names(claim, groups), not claim.stands()
    checked = list(names) if claim.is_checked else []
    # A run that only waits must not show itself, or the holder would take it for a rival.
    _refuse_others(pool, claim, checked)
    # The holder would keep these connections open.
    pool.close()
    wait, ready = os.pipe()

    def work() -> None:
        own, end_s = pool.another(), time.monotonic() + claim.lease_s
        failures = _beat(own, names)
        os.write(ready, failures[0].encode()[:500] if len(failures) == len(names) > 0 else b"")
        os.close(ready)
        _keep_beating(own, names, (lambda: time.monotonic() < end_s) if is_leased else claim.stands)

    holder = detach(work)
    os.close(ready)
    refusal = os.read(wait, 500).decode(errors="replace")
    os.close(wait)
    try:
        if refusal:
            raise failure("lock_failed", f"no node has accepted the lock of the rolling maintenance: {refusal}")
        with closing(pool.another()) as again:
            _refuse_others(again, claim, checked)
    except BaseException:
        os.kill(holder, signal.SIGKILL)
        raise
    return is_leased


def renew(pool: ConnectionPool, claim: Claim, should_stop: Callable[[], bool]) -> None:
    """Hold the lock in this process, for the claim's lease or until the controller hangs up."""
    end_s = time.monotonic() + claim.lease_s
    _keep_beating(pool, _names(claim, claim.groups), lambda: time.monotonic() < end_s and not should_stop())


def runs_on(pool: ConnectionPool, nodes: Sequence[Address]) -> dict[str, tuple[Address, ClientRow]]:
    """Return each run that holds the lock on any of these nodes, with one such node and its connection there."""
    listings = pool.gather(nodes, lambda node: pool.node(node).query("CLIENT", "LIST", timeout_s=_ANSWER_S))
    rows = {node: parse_client_list(listing) for node, listing in listings.items() if isinstance(listing, str)}
    return {run: (node, row) for node in reversed(rows) for run, row in holders(rows[node]).items()}


def _names(claim: Claim, groups: Sequence[Sequence[str]]) -> dict[Address, str]:
    return {
        parse_address(node): lock_name(
            claim.run, claim.turn, (member for member in nodes if member in claim.maintained)
        )
        for nodes in groups
        for node in nodes
    }


def _refuse_others(pool: ConnectionPool, claim: Claim, nodes: Sequence[Address]) -> None:
    for run, (node, row) in runs_on(pool, nodes).items():
        if run != claim.run:
            raise failure(
                "another_maintenance",
                f"another rolling maintenance is running: its connection to {node} comes from {row.host}",
            )


def _beat(pool: ConnectionPool, names: Mapping[Address, str]) -> list[str]:
    """Name each connection, which also uses it. Return the errors."""
    named = pool.gather(
        names, lambda node: pool.lock(node).query("CLIENT", "SETNAME", names[node], timeout_s=_ANSWER_S)
    )
    return [str(answer) for answer in named.values() if isinstance(answer, ServerError)]


def _keep_beating(pool: ConnectionPool, names: Mapping[Address, str], goes_on: Callable[[], bool]) -> None:
    beaten_s = 0.0
    while goes_on():
        if time.monotonic() - beaten_s >= BEAT_S:
            _beat(pool, names)
            beaten_s = time.monotonic()
        time.sleep(BEAT_S / 5)
