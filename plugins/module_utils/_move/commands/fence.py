# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Stops writes on the old master, with ``CLIENT PAUSE`` or, where that is unsafe, with ``min-replicas-to-write``.

Either mechanism is called a "fence". The "lease" is the timeout of ``CLIENT PAUSE``.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import contextlib
import re
from abc import ABC, abstractmethod
from typing import Callable

from ..._client.clock import Clock
from ..._client.connection import Client, Reply, raise_first_error
from ..._client.polling import polling_loop
from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.errors import LinkError, ReplyError, ServerError, failure
from ..._model.replies import Position, Replication, parse_info, parse_replication
from ..._plan.fence import SURE_PART_OF_LEASE, FenceKind, longest_pause_ms
from ..._plan.plan import Plan
from ..._state.markers import FENCE_MAX_LAG, FENCE_MIN_REPLICAS
from ..context import Run
from ..values import EarlyRelease, FenceSettings

FENCE_SETTINGS = ("min-replicas-to-write", "min-replicas-max-lag")
CHANGES = ("rdb_changes_since_last_save", "rdb_last_save_time")
STATE_QUESTIONS: list[tuple[object, ...]] = [("INFO", "replication"), ("INFO", "clients")]
_BLOCKED_CLIENTS = re.compile(r"^blocked_clients:([0-9]{1,9})", re.MULTILINE)
PING_BYTES = 14
"""What the ping of a master adds to its offset. Every write is longer."""
LIFT_AGAIN_FOR_S = 3.0
"""How long the module keeps trying to lift a fence by settings, after the first try has failed."""
LIFT_POLL_S = 0.05
REVOKE_ANSWER_S = 0.5


class LeaseExpiredError(Exception):
    """The master's ``CLIENT PAUSE`` may have timed out and let writes through, so the master was not demoted."""


class Fence(ABC):
    """Stops writes on a master, and then either demotes that master or lets writes resume.

    Args:
        client: The connection to the node.
        spare: A second connection, on which the demotion's ``MULTI`` is opened before writes stop.
        plan: The plan.
        clock: The clock.

    Attributes:
        address: The node.
        position: The node's replication id and offset when writes stopped.
        raised_at_s: When writes stopped, in monotonic seconds.
        blocked_clients: How many of its connections waited in a blocking command then.
        demoted: Whether this fence has told the node to become a replica.
        held: Whether the node's write counter proves that no client wrote between stopping writes and the demotion.
            Always false with ``CLIENT PAUSE``, where offsets are compared instead.
    """

    def __init__(self, client: Client, spare: Client, plan: Plan, clock: Clock) -> None:
        self._client = client
        self._spare = spare
        self._spare_id: int | None = None
        self._unanswered_id: int | None = None
        self._plan = plan
        self._clock = clock
        self._up = self._holds_pause = self._is_pause_held = False
        self.address = client.address
        self.position = Position("", -1)
        self.blocked_clients = 0
        self.demoted = False
        self.held = False
        self.raised_at_s = 0.0

    def raise_up(self) -> None:
        """Stop writes on the master, and store its replication id and offset at that instant in ``position``.

        Raises:
            ServerError: Writes could not be stopped. If ``CLIENT PAUSE`` did take effect, it times out by itself.
        """
        # A node that has no room for a further connection is demoted over the first one.
        with contextlib.suppress(ServerError):
            self._spare_id = self._spare.open_transaction()
        self._up = True
        info = self._stop_writes()
        self.raised_at_s = self._clock.now_s()
        self.position = _master_position(self.address, info)
        blocked = _BLOCKED_CLIENTS.search(info)
        self.blocked_clients = int(blocked[1]) if blocked else 0

    def demote(
        self,
        new_master: Address,
        save_role: bool,
        release: EarlyRelease,
        meanwhile: Callable[[], None],
    ) -> Position:
        """Make this master a replica of ``new_master`` and stop blocking writes, in one transaction.

        With ``release.holds_pause``, ``CLIENT PAUSE`` stays in effect until ``end_held_pause`` is called.

        Args:
            new_master: The node to follow.
            save_role: Whether the transaction also rewrites the configuration file, so that a restart does not make the
                node a master again. If only that fails, the demotion holds; a later step tries again, and reports it.
            release: The client connections to close in the same transaction.
            meanwhile: Called while the transaction is on its way.

        Returns:
            The node's last replication id and offset as a master.

        Raises:
            ServerError: The demotion failed, or it is unknown whether it ran.
            LeaseExpiredError: ``CLIENT PAUSE`` may have timed out already. The node is still a master.
        """
        client, connection_id = self._spare, self._spare_id
        if connection_id is None:
            client, connection_id = self._client, self._client.open_transaction()
        try:
            timeout_s = self._time_for_demotion_s()
        except LeaseExpiredError:
            client.close()
            raise
        self._holds_pause = release.holds_pause
        commands = self._demotion(("REPLICAOF", new_master.host, new_master.port))
        saving = [("CONFIG", "REWRITE")] if save_role else []
        results = self._commit(client, connection_id, [*release.commands, *commands, *saving], timeout_s, meanwhile)
        results = results[len(release.commands) :]
        raise_first_error(results[: len(commands)])
        self.forget()
        self.demoted = True
        return self._last_position(results)

    def revoke(self) -> None:
        """Cancel a transaction that got no reply, by killing its connection on the server.

        Otherwise a demotion that is delayed in the network could run after writes have resumed, and lose them.

        Raises:
            ServerError: The connection could not be killed, so the transaction may still run.
        """
        if self._unanswered_id is not None:
            self._client.query("CLIENT", "KILL", "ID", self._unanswered_id, timeout_s=REVOKE_ANSWER_S)
            self._unanswered_id = None

    def close(self) -> None:
        """Close the spare connection, which discards its open ``MULTI`` if the demotion was never sent."""
        self._spare.close()

    def lift(self) -> None:
        """Let writes resume.

        Raises:
            ServerError: The node was unreachable or rejected the command, so writes may still be blocked.
        """
        self._resume_writes()
        self._up = False

    def lift_if_up(self) -> float:
        """Let writes resume if they are still blocked. If ``CLIENT UNPAUSE`` fails, the pause is left to time out.

        Returns:
            When writes resume, in monotonic seconds.

        Raises:
            UnknownOutcomeError: ``min-replicas-*`` could not be restored, so writes fail until the next run does that.
        """
        self.end_held_pause()
        if self._up:
            try:
                self.lift()
            except ServerError as error:
                return self._handle_failed_lift(error)
        return self._clock.now_s()

    def forget(self) -> None:
        """Remember that the node was demoted, so that cleanup need not unblock writes on it. Nothing is sent."""
        self._up, self._is_pause_held = False, self._holds_pause

    def end_held_pause(self) -> bool:
        """Send ``CLIENT UNPAUSE`` if the write pause was deliberately kept in place after the demotion.

        If the command fails, the pause times out by itself.

        Returns:
            Whether there was such a pause to end.
        """
        was_held, self._is_pause_held = self._is_pause_held, False
        if was_held:
            with contextlib.suppress(ServerError):
                self._client.query("CLIENT", "UNPAUSE", timeout_s=REVOKE_ANSWER_S)
        return was_held

    def _commit(
        self,
        client: Client,
        connection_id: int,
        commands: list[tuple[object, ...]],
        timeout_s: float | None = None,
        meanwhile: Callable[[], None] = lambda: None,
    ) -> list[Reply]:
        """Send ``commands`` and ``EXEC`` on a connection that has already sent ``MULTI``, and return the replies.

        ``meanwhile`` is called before the replies are read. If none come, ``connection_id`` is stored so that
        ``revoke`` can cancel the transaction by killing that connection.
        """
        try:
            receive = client.commit(*commands, timeout_s=timeout_s)
            meanwhile()
            return receive()
        except LinkError as error:
            self._unanswered_id = connection_id if error.sent else None
            raise

    @property
    @abstractmethod
    def stands(self) -> bool:
        """Return whether writes have been stopped continuously, and still will be when the next command arrives.

        This is judged by the local clock.
        """

    @abstractmethod
    def has_expired_early(self, final: Position) -> bool:
        """Return whether the write pause ended too soon, judging by how far the offset at demotion (``final``) grew."""

    @abstractmethod
    def renew_if_due(self) -> None:
        """Extend ``CLIENT PAUSE`` before it expires. Do nothing if ``min-replicas-to-write`` blocks the writes."""

    @abstractmethod
    def _stop_writes(self) -> str:
        """Stop writes, and return ``INFO replication`` and ``INFO clients`` of that instant."""

    @abstractmethod
    def _time_for_demotion_s(self) -> float | None:
        """Return how long to wait for the answer to a demotion that is sent now.

        Raises ``LeaseExpiredError`` if it is too late to send one.
        """

    @abstractmethod
    def _demotion(self, follow: tuple[object, ...]) -> list[tuple[object, ...]]:
        """Return the commands of the demotion: ``follow``, which is the ``REPLICAOF``, and any that unblock writes."""

    @abstractmethod
    def _last_position(self, results: list[Reply]) -> Position:
        """Return the node's final replication id and offset as master, given the replies to the demotion."""

    @abstractmethod
    def _resume_writes(self) -> None:
        """Let writes resume."""

    @abstractmethod
    def _handle_failed_lift(self, error: ServerError) -> float:
        """Recover from a failed attempt to unblock writes, and return when writes resume, in monotonic seconds."""


class PauseFence(Fence):
    """Stops writes on a master with ``CLIENT PAUSE ms WRITE``, so that writing clients wait instead of failing.

    The pause is renewed as needed, up to half of ``down-after-milliseconds`` in total, so that Sentinel does not mark
    the master as down.
    """

    def __init__(self, client: Client, spare: Client, plan: Plan, clock: Clock) -> None:
        super().__init__(client, spare, plan, clock)
        self._renewed_at_s = 0.0
        self._ends_at_s = 0.0
        self._stands_until_s = 0.0

    @property
    def stands(self) -> bool:
        return self._clock.now_s() < self._stands_until_s

    def has_expired_early(self, final: Position) -> bool:
        return final.offset > self.position.offset + PING_BYTES

    def renew_if_due(self) -> None:
        """Send ``CLIENT PAUSE`` again once a third of its timeout has passed.

        A second CLIENT PAUSE can prolong a pause, but never shorten it.
        """
        now_s = self._clock.now_s()
        left_s = self.raised_at_s + self._plan.fence_budget_ms / 1000 - now_s
        allowed_ms = int((self.raised_at_s - now_s) * 1000) + longest_pause_ms(self._plan.down_after_ms)
        lease_ms = min(self._plan.lease_ms, allowed_ms)
        if self.stands and now_s - self._renewed_at_s > self._plan.lease_ms / 3000 and left_s > 0 and lease_ms > 0:
            self._client.execute_once(*_pause(lease_ms), timeout_s=self._plan.lease_ms / 2000)
            if self.stands:
                self._stands_until_s = max(self._stands_until_s, now_s + SURE_PART_OF_LEASE * lease_ms / 1000)
            self._renewed_at_s = now_s
            self._ends_at_s = max(self._ends_at_s, self._clock.now_s() + lease_ms / 1000)

    def _stop_writes(self) -> str:
        connection_id = self._client.open_transaction()
        self._stands_until_s = self._clock.now_s() + SURE_PART_OF_LEASE * self._plan.lease_ms / 1000
        results = self._commit(self._client, connection_id, [_pause(self._plan.lease_ms), *STATE_QUESTIONS])
        raise_first_error(results)
        self._renewed_at_s = self._clock.now_s()
        self._ends_at_s = self._renewed_at_s + self._plan.lease_ms / 1000
        return "\n".join(results[1:])

    def _time_for_demotion_s(self) -> float:
        """Return the remaining time of the write pause, as the timeout for the demotion's reply.

        A delayed demotion can then be cancelled before the node accepts writes again.
        """
        if not self.stands:
            raise LeaseExpiredError
        return self._stands_until_s - self._clock.now_s()

    def _demotion(self, follow: tuple[object, ...]) -> list[tuple[object, ...]]:
        return [("INFO", "replication"), follow, *([] if self._holds_pause else [("CLIENT", "UNPAUSE")])]

    def _last_position(self, results: list[Reply]) -> Position:
        return _master_position(self.address, results[0])

    def _resume_writes(self) -> None:
        self._client.query("CLIENT", "UNPAUSE")

    def _handle_failed_lift(self, error: ServerError) -> float:
        """Return the time at which the pause expires by itself. The failed ``CLIENT UNPAUSE`` is not retried."""
        self._up = False
        return self._ends_at_s


class SettingsFence(Fence):
    """Makes a master reject writes, by setting ``min-replicas-to-write`` impossibly high.

    The ``min-replicas-*`` settings are raised by fixed amounts, so that a later run can work out the original values.

    The servers that need this method still let scripts write, and some also run a transaction that began earlier. To
    detect such writes, ``rdb_changes_since_last_save`` is read when writes stop, and again after the demotion. Unlike
    the offset, that counter ignores pings and expired keys.
    """

    def __init__(self, client: Client, spare: Client, plan: Plan, clock: Clock) -> None:
        super().__init__(client, spare, plan, clock)
        self._settings: FenceSettings = ()
        self._changes: tuple[str, ...] = ()

    @property
    def stands(self) -> bool:
        return True

    def has_expired_early(self, final: Position) -> bool:
        return False

    def renew_if_due(self) -> None:
        """Do nothing: unlike ``CLIENT PAUSE``, a raised ``min-replicas-to-write`` never expires."""

    def _stop_writes(self) -> str:
        self._settings = read_fence_settings(self._client)
        fence = fencing_commands(self._settings)
        raise_first_error(self._commit(self._client, self._client.open_transaction(), fence))
        self._changes, info = self._changes_and_info()
        return info

    def _time_for_demotion_s(self) -> None:
        return None

    def _demotion(self, follow: tuple[object, ...]) -> list[tuple[object, ...]]:
        # On 6.0 an INFO inside MULTI enters the replication stream. The replica would miss it, and this node would have
        # to resynchronize in full.
        return [follow, *restoring_commands(self._settings)]

    def _last_position(self, results: list[Reply]) -> Position:
        changes, info = self._changes_and_info()
        self.held = changes == self._changes and all(changes)
        return _replication(info).position

    def _changes_and_info(self) -> tuple[tuple[str, ...], str]:
        """Query the node's write counter, and then its ``INFO replication`` and ``INFO clients``. Return both.

        The counter is the pair of ``rdb_changes_since_last_save`` and ``rdb_last_save_time``.
        """
        persistence, *state = self._client.query_many([("INFO", "persistence"), *STATE_QUESTIONS])
        fields = parse_info(persistence)
        return tuple(fields.get(name, "") for name in CHANGES), "\n".join(state)

    def _resume_writes(self) -> None:
        if self._settings:
            # A delayed CONFIG SET that arrived after the restore would block writes for good.
            self.revoke()
            self._client.transact(*restoring_commands(self._settings))

    def _handle_failed_lift(self, error: ServerError) -> float:
        """Keep trying to restore ``min-replicas-*`` for a few seconds, and return the time at which that succeeded.

        The settings never expire, and restoring them twice is harmless. Raise ``fence_left`` if every attempt fails.
        """
        for _waited_s in polling_loop(self._clock, LIFT_POLL_S, LIFT_AGAIN_FOR_S, strict=True):
            try:
                self.lift()
                return self._clock.now_s()
            except ServerError as again:
                error = again
        # The error says that writes are refused. If a later call lifted the fence, the result would be wrong.
        self._up = False
        settings = " and CONFIG SET ".join(f"{name} {value}" for name, value in self._settings)
        raise failure(
            "fence_left",
            f"{self.address} may still refuse writes, because this run's attempt to restore min-replicas-to-write was"
            f" not confirmed: {error}",
            settings=settings,
        ) from error


def fence_of(client: Client, spare: Client, plan: Plan, clock: Clock) -> Fence:
    """Create the object that will stop writes on the master, by ``CLIENT PAUSE`` or ``min-replicas-to-write``.

    ``plan`` decides which. ``client`` and ``spare`` are two connections to the master. Nothing is sent yet.
    """
    return (PauseFence if plan.fence == FenceKind.PAUSE else SettingsFence)(client, spare, plan, clock)


def _pause(milliseconds: int) -> tuple[object, ...]:
    return ("CLIENT", "PAUSE", milliseconds, "WRITE")


def read_fence_settings(client: Client) -> FenceSettings:
    """Read a node's current ``min-replicas-to-write`` and ``min-replicas-max-lag``, as (name, value) pairs."""
    return tuple((name, int(client.query("CONFIG", "GET", name)[1])) for name in FENCE_SETTINGS)


def fencing_commands(settings: FenceSettings) -> list[tuple[object, ...]]:
    count, lag = (value for _name, value in settings)
    return [
        ("CONFIG", "SET", "min-replicas-max-lag", FENCE_MAX_LAG + lag),
        ("CONFIG", "SET", "min-replicas-to-write", FENCE_MIN_REPLICAS + count),
    ]


def restoring_commands(settings: FenceSettings) -> list[tuple[object, ...]]:
    return [("CONFIG", "SET", name, value) for name, value in settings]


def settings_in_words(settings: FenceSettings) -> str:
    return ", ".join(f"{name} {value}" for name, value in settings)


def _replication(info: str) -> Replication:
    return parse_replication(parse_info(info))


def _master_position(address: Address, info: str) -> Position:
    replication = _replication(info)
    if not replication.is_master:
        raise ReplyError(str(address), "READONLY", "it stopped being a master before this run could demote it")
    return replication.position


def lift_fence(run: Run, fence: Fence) -> int:
    """Let writes resume. Return for how many milliseconds they were paused."""
    lifted_at_s = fence.lift_if_up()
    pause_ms = round((lifted_at_s - fence.raised_at_s) * 1000)
    text = f"the write pause on {fence.address} ended after {pause_ms} ms"
    run.timeline.add(EntryKind.FENCE_LIFTED, fence.address, text, at_s=lifted_at_s)
    return pause_ms
