# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The live tests (probes) of ``health_check``, such as whether writes are paused and Sentinel has its permissions.

Nothing here changes a role, a setting or a key. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import replace
from itertools import islice

from .._checks.baseline import Baseline
from .._checks.context import BEFORE, CheckContext, ProbeResults, Thresholds
from .._client.clock import Clock
from .._client.config_file import rewrite_config
from .._client.logins import coordination_refused, dry_run, full_sync_refused, possible_links, try_logins
from .._client.polling import polling_loop
from .._client.pool import ConnectionPool
from .._model.address import Address
from .._model.errors import LinkError, ReplyError, ServerError
from .._model.identity import own_nodes
from .._model.refusals import Refusals, parse_refusals
from .._model.replies import ClientRow, Replication, parse_client_list, parse_info, parse_replication
from .._model.snapshot import NodeView, Snapshot
from .._plan.plan import Action, Plan
from .main import planned

MISSING_KEY = "redis_ha.sentinel:no-such-key"
"""A key that does not exist. PFCOUNT with this key changes nothing, but a pause of writes holds it up."""

HELD_AFTER_S = 0.5
SAMPLING_S = 0.25
"""The write rate is measured over at least this time."""
SAMPLING_LIMIT_S = 2.0
SAMPLING_POLL_S = 0.05

SENTINEL_COMMANDS: dict[str, tuple[object, ...]] = {
    "PING": ("PING",),
    "INFO": ("INFO",),
    "PUBLISH": ("PUBLISH", "__sentinel__:hello", "probe"),
    "SUBSCRIBE": ("SUBSCRIBE", "__sentinel__:hello"),
    "MULTI": ("MULTI",),
    "EXEC": ("EXEC",),
    "SLAVEOF": ("SLAVEOF", "NO", "ONE"),
    "CONFIG REWRITE": ("CONFIG", "REWRITE"),
    "CLIENT SETNAME": ("CLIENT", "SETNAME", "probe"),
    "CLIENT KILL": ("CLIENT", "KILL", "TYPE", "normal"),
}
"""The commands that Sentinel sends to a node to watch it and to change its role (``sentinel.c``)."""

FAILOVER_ABORT: dict[str, tuple[object, ...]] = {"FAILOVER": ("FAILOVER", "ABORT")}
NEEDS_FAILOVER_ABORT = (9, 0, 0)
"""Sentinel of Valkey 9.0.0 sends FAILOVER ABORT with every change of role.

Version 9.0.1 does so only if a failover hangs.
"""


def probed_context(
    pool: ConnectionPool,
    snapshot: Snapshot,
    clock: Clock,
    phase: str,
    thresholds: Thresholds,
    baseline: Baseline | None = None,
) -> CheckContext:
    """Run read-only live tests on the servers, and return their results with all other input of the health checks.

    ``phase`` is ``before`` or ``after`` a switchover. ``baseline`` is the state that was recorded beforehand, for
    comparison.
    """
    context = CheckContext(snapshot, ProbeResults(), thresholds, baseline)
    plan = planned(context) if phase == BEFORE else None
    promoted = plan.new_master if isinstance(plan, Plan) and plan.action == Action.MOVE else None
    return replace(context, probes=run_probes(pool, snapshot, clock, phase == BEFORE, promoted))


def run_probes(
    pool: ConnectionPool, snapshot: Snapshot, clock: Clock, moving_soon: bool, promoted: Address | None = None
) -> ProbeResults:
    """Run the read-only live tests for the health checks: look for paused writes, and measure replication progress.

    Args:
        pool: The clients.
        snapshot: What every server replied.
        clock: The clock.
        moving_soon: Also check what matters before a move: the logins between nodes, and the permissions of Sentinel's
            user.
        promoted: The replica that a switchover would promote. It is included in the tests even if this host cannot
            reach it, because Sentinel could still promote it.
    """
    reachable = [node for node in own_nodes(snapshot) if node.reachable]
    rows = pool.gather((node.address for node in reachable), lambda address: _client_rows(pool, address))
    known_rows = {address: None if isinstance(answer, Exception) else answer for address, answer in rows.items()}
    held = pool.gather(
        (node.address for node in reachable),
        lambda address: _detect_write_pause(pool, _node(snapshot, address), known_rows[address]),
    )
    later, rate = sample_replication(pool, snapshot, clock)
    probes = ProbeResults(
        held={address: None if isinstance(answer, Exception) else answer for address, answer in held.items()},
        clients=known_rows,
        later=later,
        write_rate_bytes_s=rate,
    )
    if not moving_soon:
        return replace(probes, refusals=count_refusals(pool, known_rows))
    wants_abort = any(view.version == NEEDS_FAILOVER_ABORT for view in snapshot.reachable_sentinels)
    commands = {**SENTINEL_COMMANDS, **(FAILOVER_ABORT if wants_abort else {})}
    refused = pool.gather(
        (node.address for node in reachable),
        lambda address: _sentinel_refused(pool, address, known_rows[address], commands),
    )
    addresses = [node.address for node in reachable]
    coordinates = any(view.coordinated for view in snapshot.reachable_sentinels)
    slaveof = pool.gather(addresses, lambda address: _slaveof(pool, address))
    return replace(
        probes,
        slaveof={address: None if isinstance(answer, Exception) else answer for address, answer in slaveof.items()},
        coordination_refused=coordination_refused(pool, snapshot, addresses) if coordinates else {},
        full_sync_refused=full_sync_refused(pool, snapshot, addresses),
        logins=try_logins(pool, *possible_links(snapshot, promoted)),
        sentinel_refused={
            address: None if isinstance(answer, Exception) else answer for address, answer in refused.items()
        },
    )


def save_sentinel_configs(pool: ConnectionPool, snapshot: Snapshot) -> dict[Address, str]:
    """Send ``SENTINEL FLUSHCONFIG`` to test that each Sentinel can write its file, as it must at every change.

    Return each Sentinel's error message, or an empty string for success.
    """
    answers = pool.gather(
        (view.address for view in snapshot.monitoring_sentinels),
        lambda address: pool.sentinel(address).execute_once("SENTINEL", "FLUSHCONFIG"),
    )
    return {address: _error_text(answer) for address, answer in answers.items()}


def save_role(pool: ConnectionPool, addresses: Iterable[Address]) -> dict[Address, str]:
    """Send ``CONFIG REWRITE`` to each node, as Sentinel does when it changes a role.

    Return each node's error message, or an empty string for success.
    """
    answers = pool.gather(addresses, lambda address: rewrite_config(pool.node(address)))
    return {address: _error_text(answer) for address, answer in answers.items()}


def _error_text(answer: object) -> str:
    """Return an error's message without the server's address, or an empty string if ``answer`` is not an error."""
    if isinstance(answer, ReplyError):
        return f"{answer.prefix} {answer.message}"
    return answer.message if isinstance(answer, LinkError) else ""


def _node(snapshot: Snapshot, address: Address) -> NodeView:
    return next(node for node in snapshot.nodes if node.address == address)


def _slaveof(pool: ConnectionPool, address: Address) -> str:
    """Return whether a node knows ``SLAVEOF``. A switchover sends ``REPLICAOF``, so nothing else would notice."""
    client = pool.node(address)
    if any(client.query("COMMAND", "INFO", pool.options.renamed_commands.get("SLAVEOF", "SLAVEOF"))):
        return "known"
    # The whole list is long. It has a renamed command under its original name.
    return "renamed" if any(row[0] == "slaveof" for row in client.query("COMMAND")) else "disabled"


def _client_rows(pool: ConnectionPool, address: Address) -> tuple[ClientRow, ...]:
    return parse_client_list(pool.node(address).query("CLIENT", "LIST"))


def count_refusals(pool: ConnectionPool, nodes: Iterable[Address]) -> dict[Address, Refusals]:
    """Return the current counts of rejected commands of each node that answers."""
    answers = pool.gather(nodes, lambda address: parse_refusals(parse_info(pool.node(address).query("INFO"))))
    return {address: answer for address, answer in answers.items() if isinstance(answer, Refusals)}


def _detect_write_pause(pool: ConnectionPool, node: NodeView, rows: tuple[ClientRow, ...] | None) -> str | None:
    """Detect whether ``CLIENT PAUSE`` is blocking writes on a node, and return a description of the evidence.

    Return an empty string if writes are not paused, and ``None`` if that cannot be determined.
    """
    actions = node.info.get("paused_actions")
    if actions is not None:
        left_ms = node.info.get("paused_timeout_milliseconds", "?")
        return "" if actions == "none" else f"INFO says paused_actions {actions} for {left_ms} ms more"
    if node.compatible_version < (6, 2, 0):
        # Before 6.2 a pause holds up every command, and this node has answered.
        return ""
    for row in rows or ():
        # A pause holds up Sentinel's PUBLISH, which comes every two seconds, and what a replica receives from its
        # master.
        if "b" in row.flags and (row.command == "publish" or "M" in row.flags):
            sender = "its master" if "M" in row.flags else row.name or "a client"
            return f"CLIENT LIST shows a blocked {row.command.upper()} from {sender}"
    try:
        if _is_pfcount_blocked(pool, node.address) and _is_pfcount_blocked(pool, node.address):
            return f"it answers PING, but PFCOUNT, which a write pause blocks, twice got no reply in {HELD_AFTER_S:g} s"
    except ReplyError:
        # PFCOUNT is not permitted. If the list of clients shows Sentinel's connections, the check of its PUBLISH above
        # is enough.
        watched = any(row.is_sentinel for row in rows or ())
        return "" if watched else None
    return ""


def _is_pfcount_blocked(pool: ConnectionPool, address: Address) -> bool:
    client = pool.node(address)
    client.query("PING")
    try:
        client.query("PFCOUNT", MISSING_KEY, timeout_s=HELD_AFTER_S)
    except LinkError as error:
        if error.sent:
            return True
        raise
    return False


def _sentinel_refused(
    pool: ConnectionPool,
    address: Address,
    rows: tuple[ClientRow, ...] | None,
    commands: Mapping[str, tuple[object, ...]],
) -> dict[str, tuple[str, ...]] | None:
    if rows is None:
        return None
    users = sorted({row.user for row in rows if row.is_sentinel and row.user})
    answers = {user: dry_run(pool, address, user, commands) for user in users}
    known = {user: refused for user, refused in answers.items() if refused is not None}
    return known if len(known) == len(answers) else None


def sample_replication(
    pool: ConnectionPool, snapshot: Snapshot, clock: Clock
) -> tuple[dict[Address, Replication], float | None]:
    """Poll ``INFO replication`` on all nodes until each connected replica has reached the master's initial offset.

    It takes 0.25 s at least and about 2 s at most.

    Returns:
        The last answer of each node, and by how many bytes a second the master's offset grew (``None`` if the master
        does not answer).
    """
    master = snapshot.node(snapshot.master_address)
    if master is None or not master.reachable or not master.is_master:
        return {}, None
    began_s = clock.now_s()
    samples = _replication_of_all(pool, snapshot)
    first = samples.get(master.address)
    if first is None:
        return samples, None
    for _waited_s in islice(polling_loop(clock, SAMPLING_POLL_S), 1, None):
        samples.update(_replication_of_all(pool, snapshot))
        now_s = clock.now_s()
        behind = [
            address
            for address, sample in samples.items()
            if address != master.address and sample.link_up and sample.applied_offset < first.offset
        ]
        if now_s - began_s >= (SAMPLING_LIMIT_S if behind else SAMPLING_S):
            break
    return samples, max(0, samples[master.address].offset - first.offset) / (now_s - began_s)


def _replication_of_all(pool: ConnectionPool, snapshot: Snapshot) -> dict[Address, Replication]:
    answers = pool.gather(
        (node.address for node in own_nodes(snapshot) if node.reachable),
        lambda address: parse_replication(parse_info(pool.node(address).query("INFO", "replication"))),
    )
    return {address: answer for address, answer in answers.items() if not isinstance(answer, ServerError)}
