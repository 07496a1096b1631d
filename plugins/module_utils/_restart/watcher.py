# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Meets a restarting node before its clients do, so that it takes no write as a second master.

That is a race, which the node's first client may win. The node is then held, so that the write is kept.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import time
from collections.abc import Mapping
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import closing, suppress
from dataclasses import dataclass, replace
from typing import Callable

from .._client.connection import Client, Reply
from .._client.lock import LOCK_NAME
from .._client.pool import ConnectionPool
from .._client.second_master import demote, possible_writes
from .._client.snapshots import take_snapshots
from .._client.views import ask_node_and_settings
from .._model.address import Address
from .._model.errors import ErrorKind, FailoverError, LinkError, ServerError
from .._model.profile import keys_by_database, parse_commands
from .._model.replies import OWN_NAME_PREFIX, parse_client_list, parse_info
from .._model.snapshot import NodeView
from .._recover.settings import (
    MAX_LAG,
    MIN_REPLICAS,
    RedisCommand,
    fence_commands,
    hold_commands,
    is_fenced,
    prevent_promotion_commands,
    unfence_commands,
)
from .._wait.second_masters import (
    CHANGES_OF_ROLE,
    FLUSHES,
    Return,
    commands_between,
    data_commands,
    has_taken_writes,
    second_masters,
)

INTERVAL_S, MAX_OPEN = 0.002, 200
"""How often a node that is down is tried, and how many attempts may be open for all nodes together."""
TLS_INTERVAL_S = 0.1
"""Setting up TLS takes much CPU, so many attempts at once would all be late."""
REFUSED_INTERVAL_S = 1.0
"""A node that runs, but refuses the login or has no room for it, is not restarting, and must not be flooded."""
ATTEMPT_S = INTERVAL_S * MAX_OPEN
PAUSE_MS, DECISION_S = 1000, 5
"""How long the first pause lasts, and how long a master stays fenced while the Sentinels are asked."""
Tell = Callable[[Address, str, Return], None]


@dataclass
class Watcher:
    """Watches one node. ``fellows`` is the number of nodes that are watched at the same time, including this one."""

    pool: ConnectionPool
    master_name: str
    node: NodeView
    rewrite_config: bool
    fellows: int = 1
    is_down: bool = False
    is_refused: bool = False

    def watch(self, is_over: Callable[[], bool], tell: Tell) -> None:
        """Deal with each restart, and ``tell`` the new run id."""
        if self.node.run_id and is_fenced(self.node) and not self.node.write_pause:
            # Unlike a pause, this fence outlasts a watcher that was killed.
            self._send(self._unfence())
        is_master = False
        last: Mapping[str, str] = {}
        while not is_over():
            info = self._ask()
            if info.get("run_id") == self.node.run_id:
                if info["role"] == "master" and not is_master:
                    is_master = self._await_sentinels(last, is_over, tell)
                    continue
                is_master, last = info["role"] == "master", info
                # Sentinel closes the connections of a node that it promotes.
                self.pool.node(self.node.address).wait_until_closed(1.0)
            elif is_master and info:
                self.node, is_master = replace(self.node, run_id=info["run_id"]), False
                tell(self.node.address, self.node.run_id, Return.WAS_MASTER)
            elif is_master:
                # It has rightly become the master, and may only be slow. So it must not be fenced.
                time.sleep(ATTEMPT_S)
            else:
                self.is_down = True
                if (answers := self._meet(is_over)) and (found := self._receive(answers)):
                    tell(self.node.address, self.node.run_id, found)
                self.is_down = False

    def _ask(self) -> Mapping[str, str]:
        """Return the node's ``INFO``; nothing if it does not answer."""
        questions: list[RedisCommand] = [("CLIENT", "SETNAME", f"{OWN_NAME_PREFIX}watcher"), ("INFO", "all")]
        with suppress(ServerError):
            info = self.pool.node(self.node.address).query_many(questions, ATTEMPT_S, keep_errors=True)[-1]
            return parse_info(info) if isinstance(info, str) else {}
        return {}

    def _await_sentinels(self, as_replica: Mapping[str, str], is_over: Callable[[], bool], tell: Tell) -> bool:
        """Return whether Sentinel has promoted the node, which has become a master while it ran.

        Otherwise stay until it loses that role. The user's tasks may promote and flush it, to force a full resync. That
        loses nothing unless somebody else writes to it.
        """
        client, first, is_written = self.pool.node(self.node.address), None, False
        while not is_over():
            if self._may_be_promoted():
                return True
            info = self._ask()
            if (info.get("run_id"), info.get("role")) != (self.node.run_id, "master"):
                break
            # Earlier writes in its statistics may have come from its master. But those do not outlast a flush.
            first = first or info
            is_written |= bool(FLUSHES & commands_between(as_replica, info) and keys_by_database(info))
            with suppress(ServerError):
                is_written |= bool(possible_writes(client, data_commands(commands_between(first, info) - FLUSHES)))
                client.wait_until_closed(ATTEMPT_S)
        if is_written:
            tell(self.node.address, self.node.run_id, Return.WAS_MASTER)
        return False

    def _may_be_promoted(self) -> bool:
        """Return whether a Sentinel reports the node as the master or is failing over, or none can be asked."""
        with suppress(ServerError, FailoverError):
            snapshot = take_snapshots(self.pool, [self.master_name], settings=False)[self.master_name]
            entries = [(view.master, view.current) for view in snapshot.monitoring_sentinels if view.master]
            is_named = any(snapshot.same(self.node.address, named) for _entry, named in entries)
            return is_named or not entries or any(entry.failover_in_progress for entry, _named in entries)
        return True

    def _receive(self, answers: list[list[Reply]]) -> Return | None:
        """Deal with a node that answers again, and lift its fence. Return ``None`` if it has not restarted."""
        info = parse_info(answers[0][-1])
        if not self.node.write_pause:
            # The node may have started with other values. Only the first attempt has read them without the fence.
            read = [reply for answer in answers for reply in answer[-5:-3] if isinstance(reply, list) and reply]
            self.node = replace(
                self.node, config=dict(sorted(read, key=lambda name_and_value: -int(name_and_value[1])))
            )
        is_new, is_master = info["run_id"] != self.node.run_id, info["role"] == "master"
        self.node = replace(self.node, run_id=info["run_id"])
        if is_new and is_master:
            return self.end_second_master()
        # A switchover needs its own pause of the master. When it lifts that pause, it lifts ours too.
        self._send([] if is_master and self.node.write_pause and self._has_switchover() else self._unfence())
        was_master = CHANGES_OF_ROLE & parse_commands(answers[0][-1])
        if not is_new:
            return None
        return Return.UNSEEN if was_master else Return.REPLICA

    def _has_switchover(self) -> bool:
        with suppress(ServerError):
            rows = parse_client_list(self.pool.node(self.node.address).query("CLIENT", "LIST"))
            return any(row.name == LOCK_NAME for row in rows)
        return False

    def _meet(self, is_over: Callable[[], bool]) -> list[list[Reply]]:
        """Connect again and again, without waiting for earlier attempts. Return the replies of those that got through.

        No attempt is still open afterwards, so none can raise the fence again once it is lifted.
        """
        attempts: list[Future[list[Reply]]] = []
        most = max(1, MAX_OPEN // self.fellows)
        while_open_s = max(INTERVAL_S * self.fellows, TLS_INTERVAL_S if self.pool.options.node_access.tls else 0)
        tried_s, self.is_refused = 0.0, False
        with ThreadPoolExecutor(most) as threads:
            while not is_over():
                attempts = [attempt for attempt in attempts if not attempt.done() or attempt.result()]
                if any(attempt.done() and attempt.result() for attempt in attempts):
                    break
                interval_s = while_open_s if attempts else INTERVAL_S
                if len(attempts) < most and (not self.is_refused or time.monotonic() - tried_s >= REFUSED_INTERVAL_S):
                    attempts.append(threads.submit(self._attempt))
                    tried_s = time.monotonic()
                time.sleep(interval_s)
        return [attempt.result() for attempt in attempts if attempt.result()]

    def _attempt(self) -> list[Reply]:
        """Log in, raise the fence and ask, all in one write. Return no replies while the node is down or loading."""
        client, login = self.pool.before_login(self.node.address, ATTEMPT_S)
        try:
            with closing(client):
                replies = self._greet(client, login)
        except LinkError as error:
            # A proxy whose server is gone closes the connection, also during a TLS handshake.
            self.is_refused = error.code != LinkError.code and error.kind != ErrorKind.HANDSHAKE_CLOSED
            return []
        self.is_refused = not isinstance(replies[-1], str)
        # A master that is loading refuses REPLICAOF. The next attempts keep it paused.
        is_ready = not self.is_refused and (not _is_loading(replies[-1]) or parse_info(replies[-1])["role"] == "slave")
        return replies if is_ready else []

    def _greet(self, client: Client, login: list[RedisCommand]) -> list[Reply]:
        if self._crashes_if_paused_while_loading:
            replies, login = client.send([*login, ("INFO", "all")], DECISION_S, True)(), []
            if _is_loading(replies[-1]):
                return replies
        settings = [] if self.node.write_pause else [("CONFIG", "GET", MIN_REPLICAS), ("CONFIG", "GET", MAX_LAG)]
        return client.send([*login, *settings, *self._fence(PAUSE_MS), ("INFO", "all")], DECISION_S, True)()

    def end_second_master(self) -> Return:
        """Demote the node if it is a second master, after holding it if it has taken a write. Lift the fence."""
        client, address = self.pool.node(self.node.address), self.node.address
        deadline_s, found = time.monotonic() + DECISION_S, Return.UNSEEN
        with suppress(ServerError, FailoverError):
            while found == Return.UNSEEN and time.monotonic() < deadline_s:
                self._raise_fence(1000 * DECISION_S)
                snapshot = take_snapshots(self.pool, [self.master_name], settings=False)[self.master_name]
                if master := second_masters(snapshot, [address]).get(address):
                    self._raise_fence(PAUSE_MS)
                    found = _hold(client) if _is_written(client) else Return.DEMOTED
                    if found != Return.WRITTEN and demote(
                        client, master, CHANGES_OF_ROLE, self.rewrite_config, self._unfence()
                    ):
                        return found
                    found = Return.UNSEEN if found == Return.DEMOTED else found
                elif snapshot.same(address, snapshot.master_address):
                    was_promoted = CHANGES_OF_ROLE & parse_commands(client.query("INFO", "commandstats"))
                    found = found if was_promoted else Return.WAS_MASTER
                    break
                if (node := snapshot.node(address)) and node.role and not node.is_master:
                    break
                time.sleep(0.1)
        self._send(self._unfence())
        return found

    @property
    def _crashes_if_paused_while_loading(self) -> bool:
        """Redis 6.2 asserts that no client is paused when it replays ``XCLAIM``, ``SPOP`` and the like from its file."""
        return self.node.write_pause and self.node.compatible_version < (7, 0, 0)

    def _raise_fence(self, pause_ms: int) -> None:
        """Fence the node, unless it has restarted once more and is loading. A closed connection is not opened again."""
        client = self.pool.node(self.node.address)
        with suppress(ServerError):
            if not (self._crashes_if_paused_while_loading and _is_loading(client.query("INFO", "persistence"))):
                client.send(self._fence(pause_ms), DECISION_S, self._crashes_if_paused_while_loading)()

    def _fence(self, pause_ms: int) -> list[RedisCommand]:
        return [("CLIENT", "PAUSE", pause_ms, "WRITE")] if self.node.write_pause else fence_commands(self.node)

    def _unfence(self) -> list[RedisCommand]:
        return [("CLIENT", "UNPAUSE")] if self.node.write_pause else unfence_commands(self.node)

    def _send(self, commands: list[RedisCommand]) -> None:
        with suppress(ServerError):
            self.pool.node(self.node.address).query_many(commands, DECISION_S, keep_errors=True)


def _is_loading(info: Reply) -> bool:
    return not isinstance(info, str) or parse_info(info).get("loading") != "0"


def _is_written(client: Client) -> bool:
    everything = client.query("INFO", "all")
    return has_taken_writes(everything, possible_writes(client, data_commands(parse_commands(everything))))


def _hold(client: Client) -> Return:
    """Keep a node from resyncing and from being promoted, as ``recover`` does with ``keep_diverged``."""
    with suppress(ServerError):
        node = ask_node_and_settings(client)
        client.query_many([*hold_commands(node, is_promotable=True), *prevent_promotion_commands(node)])
        return Return.HELD
    return Return.WRITTEN
