# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compares the keys of nodes when replication ids and offsets cannot tell which has the newest data.

The comparison is read-only, has a time limit, and keeps one batch of keys in memory.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import hashlib
import re
from collections import Counter, deque
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import combinations
from typing import Any

from .._client.clock import Clock
from .._client.pool import ConnectionPool, Message
from .._model.address import Address
from .._model.errors import ReplyError, ServerError
from .._model.profile import keys_by_database
from .._model.replies import parse_info
from .compare_scripts import ABSENT, FINGERPRINTS, MISSING, SCAN, verdict
from .key_comparison import KeyComparison, KeyDifference

BUDGET_S = 10.0
"""The time limit of a comparison. It is short because clients may be unable to write until it ends."""
OVERRUN_S = 0.5
"""How long past the time limit the comparison waits for an outstanding reply."""
EXPIRY_SLACK_MS = 1000
"""Keys that expire within this time count as absent, because the nodes are not read at the same instant.

Before Redis 7.0 a TTL is replicated as a duration, so expiry times may also differ by this much.
"""

Info = Mapping[str, str]
_RDB_SAVE_INFO_FIELDS = ("rdb_last_save_time", "rdb_saves")
_DATA_CHANGE_INFO_FIELDS = ("run_id", "loading", "rdb_changes_since_last_save", "evicted_keys", *_RDB_SAVE_INFO_FIELDS)
_EXPLANATION_BY_ERROR_REGEX = {
    "NOPERM|ACL|user executing": (
        "the collection's user is denied scripts, or reading keys, on that node (docs/reference/permissions.md)"
    ),
    "MASTERDOWN": "it serves no data without its master (replica-serve-stale-data no)",
    "[Uu]nknown .*command": "scripts, or a command that reads keys, are disabled or renamed",
}


class _OutOfTimeError(Exception):
    """The comparison has reached its time limit."""


class _KeysUnreadableError(Exception):
    """The keys of some nodes cannot be read: they do not answer, or reply with an error."""

    def __init__(self, errors: Mapping[Address, ServerError]) -> None:
        super().__init__()
        self.reasons = {address: _why_keys_unreadable(error) for address, error in errors.items()}


def compare(
    pool: ConnectionPool, clock: Clock, addresses: Sequence[Address], budget_s: float = BUDGET_S
) -> KeyComparison:
    """Compare the keys of these nodes, for at most ``budget_s`` seconds.

    A node that cannot be read is left out, and is listed in the result's ``unread``.
    """
    began_s = clock.now_s()
    unread: dict[Address, str] = {}
    may_repeat = True
    while len(nodes := [address for address in addresses if address not in unread]) > 1:
        reading = _ComparisonPass(pool, clock, nodes, began_s + budget_s)
        try:
            found = reading.run()
        except _KeysUnreadableError as error:
            unread.update(error.reasons)
            continue
        # A save resets the count of changes, and so hides whether there were any.
        if not (may_repeat and reading.has_seen_save and clock.now_s() - began_s < budget_s / 2):
            return replace(found, unread=unread)
        may_repeat = False
    return KeyComparison(unread=unread)


class _ComparisonPass:
    """One pass over the keys of some nodes. A key is counted when the first node that has it is scanned."""

    def __init__(self, pool: ConnectionPool, clock: Clock, nodes: Sequence[Address], deadline_s: float) -> None:
        self._pool, self._clock, self._nodes, self._deadline_s = pool, clock, nodes, deadline_s
        self._counts: dict[tuple[Address, Address], Counter[str]] = {pair: Counter() for pair in combinations(nodes, 2)}
        self._before: dict[Address, Info] = {}
        self._scanned = 0
        self.has_seen_save = False

    def run(self) -> KeyComparison:
        """Compare keys until all are done or the deadline passes.

        Raises:
            _KeysUnreadableError: A node has failed. The counts are then incomplete, so the pass must be repeated
                without it.
        """
        after: dict[Address, Info] = {}
        with suppress(_OutOfTimeError):
            self._before = self._read_info()
            self._compare_redis_functions()
            self._compare_keys()
            after = self._read_info()
        self.has_seen_save = any(_has_saved_rdb(self._before[node], info) for node, info in after.items())
        total = sum(sum(keys_by_database(info).values()) for info in self._before.values())
        return KeyComparison(
            nodes=tuple(self._nodes),
            differences={pair: KeyDifference(**counts) for pair, counts in self._counts.items()},
            is_complete=bool(after),
            covered_percent=100 if after else min(99, 100 * self._scanned // max(1, total)),
            changed=frozenset(node for node, info in after.items() if _data_may_have_changed(self._before[node], info)),
        )

    def _read_info(self) -> dict[Address, Info]:
        infos = {
            node: parse_info(text) for node, text in self._query_nodes(dict.fromkeys(self._nodes, ("INFO",))).items()
        }
        # A node that has only begun to load shows no keys, and would pass for empty.
        if loading := [node for node, info in infos.items() if info.get("loading") == "1"]:
            raise _KeysUnreadableError({node: ReplyError(str(node), "LOADING", "") for node in loading})
        return dict(infos)

    def _compare_redis_functions(self) -> None:
        """Compare the nodes' Redis Functions, which a full sync also overwrites.

        All libraries together count as one key.
        """
        having = [node for node in self._nodes if self._before[node].get("number_of_libraries", "0") != "0"]
        replies = self._query_nodes(dict.fromkeys(having, ("FUNCTION", "LIST", "WITHCODE")))
        codes = {node: sorted(library[-1] for library in libraries) for node, libraries in replies.items()}
        self._count_differences(
            {node: [hashlib.sha256(ascii(code).encode()).hexdigest()] for node, code in codes.items()}, 1
        )

    def _compare_keys(self) -> None:
        """Scan all nodes and databases round-robin, so that a comparison that times out has sampled each of them."""
        scans = deque(
            (node, database, "0") for node in self._nodes for database in keys_by_database(self._before[node])
        )
        while scans:
            node, database, cursor = scans.popleft()
            holders = [holder for holder in self._nodes if f"db{database}" in self._before[holder]]
            cursor, names, now_ms = self._run_script(SCAN, database, {node: (cursor,)})[node]
            batch_size = len(names.split())
            left_ms = round(1000 * (self._deadline_s - self._clock.now_s())) + EXPIRY_SLACK_MS
            for earlier in holders[: holders.index(node)]:
                names = names and self._run_script(MISSING, database, {earlier: (names, left_ms)})[earlier][0]
            self._compare_batch(holders, database, names.split(), int(now_ms) + EXPIRY_SLACK_MS)
            self._scanned += batch_size
            if cursor != "0":
                scans.append((node, database, cursor))

    def _compare_batch(self, holders: Sequence[Address], database: int, names: Sequence[str], horizon_ms: int) -> None:
        found: dict[Address, list[str]] = {node: [] for node in holders}
        states = dict.fromkeys(holders, "")
        while unfinished := [node for node in holders if len(found[node]) < len(names)]:
            arguments = {
                node: (
                    " ".join(names[len(found[node]) :]),
                    states[node],
                    horizon_ms,
                    *self._pexpiretime_and_hash_ttl_flags(node, database),
                )
                for node in unfinished
            }
            for node, (fingerprints, state) in self._run_script(FINGERPRINTS, database, arguments).items():
                found[node] += fingerprints.split()
                states[node] = state
        self._count_differences(found, len(names))

    def _pexpiretime_and_hash_ttl_flags(self, node: Address, database: int) -> tuple[int, int]:
        """Return two 0/1 flags that tell the comparison's Lua script how to read expiry times.

        The first says whether the node has ``PEXPIRETIME``, the second whether ``database`` has hash fields with a TTL.
        """
        info = self._before[node]
        has_field_expiry = re.search(r"(subexpiry|keys_with_volatile_items)=[1-9]", info[f"db{database}"])
        return int(_is_redis_7_or_later(info)), int(bool(has_field_expiry))

    def _count_differences(self, fingerprints: Mapping[Address, Sequence[str]], key_count: int) -> None:
        absent = [ABSENT] * key_count
        for pair, counts in self._counts.items():
            tolerance_ms = 0 if all(_is_redis_7_or_later(self._before[node]) for node in pair) else EXPIRY_SLACK_MS
            keys = zip(*(fingerprints.get(node, absent) for node in pair))
            counts.update(filter(None, (verdict(here, there, tolerance_ms) for here, there in keys)))

    def _run_script(
        self, script: str, database: int, arguments: Mapping[Address, tuple[object, ...]]
    ) -> dict[Address, list[str]]:
        commands = {
            node: ("EVAL_RO" if _is_redis_7_or_later(self._before[node]) else "EVAL", script, 0, database, *own)
            for node, own in arguments.items()
        }
        return self._query_nodes(commands)

    def _query_nodes(self, commands: Mapping[Address, tuple[object, ...]]) -> dict[Address, Any]:
        """Send each node its command, all at once, and return the replies."""
        left_s = self._deadline_s - self._clock.now_s()
        if left_s <= 0:
            raise _OutOfTimeError
        timeout_s = min(left_s + OVERRUN_S, self._pool.options.connect_timeout_s)
        messages = {
            node: Message(self._pool.node(node), [command], lambda replies: replies[0], timeout_s)
            for node, command in commands.items()
        }
        answers = self._pool.exchange(messages)
        if errors := {node: answer for node, answer in answers.items() if isinstance(answer, ServerError)}:
            raise _KeysUnreadableError(errors) if self._clock.now_s() < self._deadline_s else _OutOfTimeError
        return answers


def _is_redis_7_or_later(info: Info) -> bool:
    return not info.get("redis_version", "").startswith("6.")


def _fields_differ(before: Info, after: Info, names: Sequence[str]) -> bool:
    return any(before.get(name) != after.get(name) for name in names)


def _has_saved_rdb(before: Info, after: Info) -> bool:
    """Return whether a node saved an RDB file between two ``INFO`` replies.

    Before Redis 7.0 there is no ``rdb_saves``, and a second save within one second shows only as a reset of the change
    counter.
    """
    changes = "rdb_changes_since_last_save"
    return _fields_differ(before, after, _RDB_SAVE_INFO_FIELDS) or after.get(changes) == "0" != before.get(changes)


def _data_may_have_changed(before: Info, after: Info) -> bool:
    """Return whether a node's data may have changed between two ``INFO`` replies, by writes or by a full sync.

    Replication offsets cannot tell, because pings and Sentinel's hello messages advance them too.
    """
    has_synced = after.get("master_link_status") == "up" and _fields_differ(
        before, after, ("master_link_status", "master_replid")
    )
    return has_synced or _fields_differ(before, after, _DATA_CHANGE_INFO_FIELDS)


def _why_keys_unreadable(error: ServerError) -> str:
    """Explain why a node's keys cannot be read, without quoting its error reply, which may contain a key name."""
    if not isinstance(error, ReplyError):
        return error.message
    known = (
        reason
        for pattern, reason in _EXPLANATION_BY_ERROR_REGEX.items()
        if re.search(pattern, f"{error.prefix} {error.message}")
    )
    return next(known, f"it answers {error.prefix}")
