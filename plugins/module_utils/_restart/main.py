# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs the watchers of a rolling maintenance in a process of their own, which outlives the module and a killed run.

That process tells what it has seen in a temporary file, which holds no secret. Deleting the file ends it.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import os
import sys
import tempfile
import threading
from collections.abc import Iterable, Mapping, Sequence
from contextlib import closing, suppress
from dataclasses import replace
from pathlib import Path
from typing import Any, NamedTuple

from .._client.background import detach
from .._client.clock import Clock
from .._client.polling import polling_loop
from .._client.pool import ConnectionPool
from .._client.rolling_lock import runs_on
from .._client.second_master import possible_writes
from .._client.snapshots import take_snapshots
from .._model.address import Address, parse_address
from .._model.errors import ServerError
from .._model.hold import PRICE_OF_A_HOLD
from .._model.identity import own_nodes
from .._model.rolling_lock import FREE_AFTER_S
from .._model.snapshot import NodeView, Snapshot
from .._state.node_remedies import hold_before_demotion, hold_remedy
from .._state.node_state import is_loading
from .._wait.second_masters import Return, second_masters
from .gate import endangered
from .holds import save
from .watcher import DECISION_S, Watcher

CONNECT_TIMEOUT_S = 1.0
"""A Sentinel that is down with its host must not use up the time for which a node is fenced."""
LOOK_FOR_RUN_S = 3.0
DESERTED_S = 5
"""After so long without any Sentinel, nothing could be decided, and the addresses may soon be somebody else's."""


class Run(NamedTuple):
    """The rolling maintenance: its name in the lock, nodes that have its lock, and how long a watcher may outlive it."""

    name: str
    locked: Sequence[Address]
    timeout_s: float


def begin_watch(
    pool: ConnectionPool,
    rewrite: bool,
    timeout_s: float,
    nodes: Mapping[str, Sequence[str]],
    gated: Sequence[str],
    unsaved: Sequence[str],
    roleless: Sequence[str],
    run: str,
) -> dict[str, Any]:
    """Start to watch the ``nodes`` of each master.

    No watch starts if one of these nodes is a master, or if clients endanger a node in ``gated``. Nor does one start
    unless ``run`` alone has the lock.
    """
    if found := endangered(pool, *(list(map(parse_address, addresses)) for addresses in (gated, unsaved, roleless))):
        return {"watcher_file": "", "endangered": {str(node): clients for node, clients in found.items()}}
    snapshots = take_snapshots(pool, nodes)
    for name, master_nodes in nodes.items():
        if any(snapshots[name].same(parse_address(node), snapshots[name].master_address) for node in master_nodes):
            return {"watcher_file": "", "masters": [name]}
    # Any node may die meanwhile, so the lock is looked for on all nodes of a master.
    locked = [node.address for snapshot in list(snapshots.values())[:1] for node in own_nodes(snapshot)]
    if runs_on(pool, locked).keys() != {run}:
        return {"watcher_file": "", "is_unlocked": True}
    watchers = [
        watcher
        for name, master_nodes in nodes.items()
        for watcher in _watchers(pool, snapshots[name], master_nodes, rewrite)
    ]
    pool.close()
    with suppress(OSError):
        return {"watcher_file": _start(watchers, Run(run, locked, timeout_s)) if watchers else ""}
    return {"watcher_file": ""}


def end_watch(
    pool: ConnectionPool,
    snapshots: Mapping[str, Snapshot],
    rewrite: bool,
    is_settled: bool,
    nodes: Mapping[str, Sequence[str]],
    file: str,
) -> dict[str, Any]:
    """Return how the ``nodes`` have come back, and fail if one has taken a write. End the watch once ``is_settled``.

    A second master that the watcher has missed is dealt with now.
    """
    views = {
        node: snapshots[name].node(parse_address(node)) for name, master_nodes in nodes.items() for node in master_nodes
    }
    running = {node: view for node, view in views.items() if view and view.run_id and not is_loading(view)}
    returns, is_changed = _read(file, {node: view.run_id for node, view in running.items()}), False
    for name, master_nodes in nodes.items():
        missed = [parse_address(node) for node in master_nodes if returns.get(node) == Return.UNSEEN]
        for watcher in _watchers(pool, snapshots[name], map(str, second_masters(snapshots[name], missed)), rewrite):
            with closing(watcher.pool):
                # The node's statistics say nothing about an earlier restart, so its return stays unseen at best.
                found, is_changed = max(Return.UNSEEN, watcher.end_second_master(), key=list(Return).index), True
                returns[str(watcher.node.address)] = found
    result = {"returns": {node: str(how_returned) for node, how_returned in returns.items()}, "changed": is_changed}
    for name, master_nodes in nodes.items():
        if written := [node for node in master_nodes if returns.get(node) in (Return.HELD, Return.WRITTEN)]:
            return {**result, **_failure(pool, take_snapshots(pool, [name])[name], written[0], returns[written[0]])}
    if is_settled and file:
        Path(file).unlink(missing_ok=True)
    return result


def save_held(pool: ConnectionPool, timeout_s: float, file: str, known: Sequence[str]) -> dict[str, Any]:
    """Let held nodes save their data: the nodes that the watcher of ``file`` has held, and those ``known`` from a wait.

    Other holds may be those of a ``recover``, which an operator can run meanwhile.
    """
    nodes = {*known, *(node for node, found in _read(file, {}).items() if found == Return.HELD)}
    saved = {node: save(pool.node(parse_address(node)), timeout_s) for node in sorted(nodes)}
    return {"held": [{"node": node, "cause": _cause(pool, node), **dump} for node, dump in saved.items() if dump]}


def _failure(pool: ConnectionPool, snapshot: Snapshot, node: str, found: Return) -> dict[str, Any]:
    if found == Return.HELD:
        text, remedy = f"It is held, so that no resync erases them. {PRICE_OF_A_HOLD}", hold_remedy(snapshot)
    else:
        text, remedy = "It could not be held", hold_before_demotion(snapshot, [parse_address(node)])
    message = f"{_cause(pool, node)}. {text}."
    return {"failed": True, "settled": False, "error": "node_held", "msg": message, "remedy": remedy}


def _cause(pool: ConnectionPool, node: str) -> str:
    text = f"{node} came back as a second master, and took writes that the master lacks"
    with suppress(ServerError):
        if possible_writes(pool.node(parse_address(node)), ["info"]):
            return f"{text.replace('took', 'may have taken')}: it refuses COMMAND INFO, which tells reads from writes"
    return text


def _watchers(pool: ConnectionPool, snapshot: Snapshot, nodes: Iterable[str], rewrite: bool) -> list[Watcher]:
    """Return a watcher for each of these nodes but the master. One that is down is taken to be like the master."""
    if (master := snapshot.node(snapshot.master_address)) is None:
        return []
    options = replace(
        pool.options,
        sentinels=tuple(view.address for view in snapshot.present_sentinels),
        connect_timeout_s=CONNECT_TIMEOUT_S,
    )
    views = [
        node if node.role and not node.is_master else _like(master, node.address)
        for node in map(snapshot.node, map(parse_address, nodes))
        if node is not None and node is not master
    ]
    watchers = [Watcher(ConnectionPool(options), snapshot.master_name, view, rewrite) for view in views]
    for watcher in watchers:
        watcher.pool.loopbacks = pool.loopbacks
    return watchers


def _like(master: NodeView, address: Address) -> NodeView:
    # Its version may be older.
    return replace(master, address=address, run_id="", compatible_version=(0, 0, 0))


def _start(watchers: Sequence[Watcher], run: Run) -> str:
    """Start the process, and return the path of its file."""
    handle, path = tempfile.mkstemp(prefix="redis_ha_watcher_")

    def tell(node: Address, run_id: str, found: Return) -> None:
        os.write(handle, f"{node} {run_id} {found.value}\n".encode())

    for watcher in watchers:
        watcher.fellows = len(watchers)
        tell(watcher.node.address, watcher.node.run_id, Return.REPLICA)

    def watch() -> None:
        sys.setswitchinterval(0.001)
        over = threading.Event()
        threads = [threading.Thread(target=watcher.watch, args=(over.is_set, tell)) for watcher in watchers]
        before = [watcher.node.run_id for watcher in watchers]
        for thread in threads:
            thread.start()
        _wait_while_needed(watchers, before, Path(path), run)
        over.set()
        for thread in threads:
            thread.join()
        # The run may still be alive, and nothing else would tell it that writes may be lost.
        if Return.WAS_MASTER.value not in Path(path).read_text("utf-8"):
            Path(path).unlink()

    detach(watch)
    os.close(handle)
    return path


def _wait_while_needed(watchers: Sequence[Watcher], before: Sequence[str], file: Path, run: Run) -> None:
    """Return when the run has deleted ``file``, or has ended and needs the watchers no longer.

    While the run lives, a node that is back may restart again, as after an upgrade and then a reboot. The run's lock
    shows that the run lives. Once the run has ended, the watchers end when the nodes are back, when another run takes
    over, or after a timeout.
    """
    with closing(watchers[0].pool.another()) as pool:
        runs: set[str] = set()
        heard_s = alive_s = 0.0
        looked_s = -LOOK_FOR_RUN_S
        for now_s in polling_loop(Clock(), 0.2):
            is_down = any(watcher.is_down for watcher in watchers)
            if now_s - looked_s >= LOOK_FOR_RUN_S:
                runs, looked_s = set(runs_on(pool, run.locked)), now_s
                alive_s = now_s if run.name in runs else alive_s
                heard_s = now_s if not is_down or _has_sentinel(pool) else heard_s
            is_back = all(watcher.node.run_id != run_id for watcher, run_id in zip(watchers, before))
            has_ended = now_s - alive_s > FREE_AFTER_S
            is_done = not is_down and (bool(runs - {run.name}) or (has_ended and is_back))
            if is_done or not file.exists() or looked_s - heard_s > DESERTED_S or now_s - alive_s > run.timeout_s:
                return


def _has_sentinel(pool: ConnectionPool) -> bool:
    answers = pool.gather(pool.options.sentinels, lambda sentinel: pool.sentinel(sentinel).query("INFO", "server"))
    return not all(isinstance(answer, ServerError) for answer in answers.values())


def _read(path: str, run_ids: Mapping[str, str]) -> dict[str, Return]:
    """Return the worst way in which each node has come back, as the watchers' file tells.

    ``run_ids`` maps nodes to their present run ids. Wait a moment for the file to have a line for each of them.
    """
    rows: list[list[str]] = []
    # The file is missing if the watchers have ended, or if they ran on another delegate.
    with suppress(OSError):
        for _waited_s in polling_loop(Clock(), 0.05, DECISION_S):
            rows = [line.split(" ") for line in Path(path).read_text("utf-8").splitlines()]
            if run_ids.items() <= {(node, run_id) for node, run_id, _found in rows}:
                break
    seen = {(node, run_id) for node, run_id, _found in rows}
    found = [(node, Return(how_returned)) for node, _run_id, how_returned in rows]
    found += [(node, Return.UNSEEN) for node, _run_id in run_ids.items() - seen]
    return dict(sorted(found, key=lambda node_and_return: list(Return).index(node_and_return[1])))
