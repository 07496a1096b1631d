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
from .._client.pool import ConnectionPool
from .._client.second_master import demote
from .._client.snapshots import take_snapshots
from .._client.views import ask_node_and_settings
from .._model.address import Address
from .._model.errors import FailoverError, ServerError
from .._model.profile import parse_commands
from .._model.replies import OWN_NAME_PREFIX, parse_info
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
from .._wait.second_masters import CHANGES_OF_ROLE, Return, has_taken_writes, second_masters

INTERVAL_S, MAX_OPEN = 0.002, 200
"""How often a node that is down is tried, and how many attempts may be open for all nodes together."""
TLS_INTERVAL_S = 0.1
"""Setting up TLS takes much CPU, so many attempts at once would all be late."""
ATTEMPT_S = INTERVAL_S * MAX_OPEN
PAUSE_MS, DECISION_S = 1000, 5
"""How long the first pause lasts, and how long a master stays fenced while the Sentinels are asked."""


@dataclass
class Watcher:
    """Watches one node. ``fellows`` is the number of nodes that are watched at the same time, including this one."""

    pool: ConnectionPool
    master_name: str
    master: Address
    node: NodeView
    rewrite_config: bool
    fellows: int = 1
    is_down: bool = False

    def watch(self, is_over: Callable[[], bool], tell: Callable[[Address, str, Return], None]) -> None:
        """Deal with each restart, and ``tell`` the new run id."""
        if self.node.run_id and is_fenced(self.node) and not self.node.write_pause:
            # Unlike a pause, this fence outlasts a watcher that was killed.
            self._send(self._unfence())
        is_master = False
        while not is_over():
            info = self._ask()
            if info.get("run_id") == self.node.run_id:
                is_master = info["role"] == "master"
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
        questions: list[RedisCommand] = [("CLIENT", "SETNAME", f"{OWN_NAME_PREFIX}watcher"), ("INFO",)]
        with suppress(ServerError):
            info = self.pool.node(self.node.address).query_many(questions, ATTEMPT_S, keep_errors=True)[-1]
            return parse_info(info) if isinstance(info, str) else {}
        return {}

    def _receive(self, answers: list[list[Reply]]) -> Return | None:
        """Deal with a node that answers again, and lift its fence. Return ``None`` if it has not restarted."""
        info = parse_info(answers[0][-1])
        if not self.node.write_pause:
            # The node may have started with other values. Only the first attempt has read them without the fence.
            read = [it for answer in answers for it in answer[-5:-3] if isinstance(it, list) and it]
            self.node = replace(self.node, config=dict(sorted(read, key=lambda it: -int(it[1]))))
        is_new, is_master = info["run_id"] != self.node.run_id, info["role"] == "master"
        self.node = replace(self.node, run_id=info["run_id"])
        if is_new and is_master:
            return self.end_second_master()
        # The pause of an older master may be that of a switchover. Ours ends by itself.
        self._send([] if is_master and self.node.write_pause else self._unfence())
        was_master = CHANGES_OF_ROLE & parse_commands(answers[0][-1])
        return (Return.UNSEEN if was_master else Return.REPLICA) if is_new else None

    def _meet(self, is_over: Callable[[], bool]) -> list[list[Reply]]:
        """Connect again and again, without waiting for earlier attempts. Return the replies of those that got through.

        No attempt is still open afterwards, so none can raise the fence again once it is lifted.
        """
        attempts: list[Future[list[Reply]]] = []
        most = max(1, MAX_OPEN // self.fellows)
        while_open_s = max(INTERVAL_S * self.fellows, TLS_INTERVAL_S if self.pool.options.node_access.tls else 0)
        with ThreadPoolExecutor(most) as threads:
            while not is_over():
                attempts = [it for it in attempts if not it.done() or it.result()]
                if any(it.done() and it.result() for it in attempts):
                    break
                interval_s = while_open_s if attempts else INTERVAL_S
                attempts += [threads.submit(self._attempt)] if len(attempts) < most else []
                time.sleep(interval_s)
        return [it.result() for it in attempts if it.result()]

    def _attempt(self) -> list[Reply]:
        """Log in, raise the fence and ask, all in one write. Return no replies while the node is down or loading."""
        client, login = self.pool.before_login(self.node.address, ATTEMPT_S)
        with closing(client), suppress(ServerError):
            settings = [] if self.node.write_pause else [("CONFIG", "GET", MIN_REPLICAS), ("CONFIG", "GET", MAX_LAG)]
            replies = client.send([*login, *settings, *self._fence(PAUSE_MS), ("INFO", "all")], DECISION_S, True)()
            info = parse_info(replies[-1]) if isinstance(replies[-1], str) else {}
            # A master that is loading refuses REPLICAOF. The next attempts keep it paused.
            return replies if info.get("loading") == "0" or info.get("role") == "slave" else []
        return []

    def end_second_master(self) -> Return:
        """Demote the node if it is a second master, after holding it if it has taken a write. Lift the fence."""
        client, address = self.pool.node(self.node.address), self.node.address
        deadline_s, found = time.monotonic() + DECISION_S, Return.UNSEEN
        with suppress(ServerError, FailoverError):
            while found == Return.UNSEEN and time.monotonic() < deadline_s:
                self._send(self._fence(1000 * DECISION_S))
                snapshot = take_snapshots(self.pool, [self.master_name], settings=False)[self.master_name]
                if master := second_masters(snapshot, [address]).get(address):
                    self._send(self._fence(PAUSE_MS))
                    found = _hold(client) if has_taken_writes(client.query("INFO", "all")) else Return.DEMOTED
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

    def _fence(self, pause_ms: int) -> list[RedisCommand]:
        return [("CLIENT", "PAUSE", pause_ms, "WRITE")] if self.node.write_pause else fence_commands(self.node)

    def _unfence(self) -> list[RedisCommand]:
        return [("CLIENT", "UNPAUSE")] if self.node.write_pause else unfence_commands(self.node)

    def _send(self, commands: list[RedisCommand]) -> None:
        with suppress(ServerError):
            self.pool.node(self.node.address).query_many(commands, DECISION_S, keep_errors=True)


def _hold(client: Client) -> Return:
    """Keep a node from resyncing and from being promoted, as ``recover`` does with ``keep_diverged``."""
    with suppress(ServerError):
        node = ask_node_and_settings(client)
        client.query_many([*hold_commands(node, is_promotable=True), *prevent_promotion_commands(node)])
        return Return.HELD
    return Return.WRITTEN
