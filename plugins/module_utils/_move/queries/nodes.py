# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Asks nodes for their roles and offsets, and waits until they have caught up.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any

from ..._client.pool import Message
from ..._model.address import Address
from ..._model.errors import LinkError, ServerError
from ..._model.replies import (
    Position,
    Replication,
    parse_info,
    parse_replication,
    parse_role,
)
from ..._model.snapshot import NodeView
from ..._plan.plan import Plan
from ..._state.node_state import link_fault
from ..context import Run, each

FAST_POLL_S = 0.001
FAST_ANSWER_S = 0.25
"""The timeout for queries that are sent while writes are paused."""
NOT_ASKED = "not asked"

LATE_BYTES_WAIT_S = 0.05


def replication(run: Run, address: Address, timeout_s: float | None = None) -> Replication:
    """Query a node's ``INFO replication``, and return it parsed.

    Raises:
        ServerError: The node cannot be queried.
    """
    answer = parse_replication(parse_info(run.pool.node(address).query("INFO", "replication", timeout_s=timeout_s)))
    run.record.role_seen(address, answer.is_master)
    return answer


def role(run: Run, address: Address, default: str | None = None) -> str | None:
    """Query a node's role, and return ``master`` or ``replica``. Return ``default`` if the query fails."""
    try:
        answer = parse_role(run.pool.node(address).query("ROLE", timeout_s=FAST_ANSWER_S))
    except ServerError:
        return default
    run.record.role_seen(address, answer.is_master)
    return answer.role


def replications(run: Run, addresses: Sequence[Address], timeout_s: float) -> dict[Address, Replication | ServerError]:
    """Query ``INFO replication`` on several nodes in parallel. Return each node's parsed reply, or its error."""

    def parse(replies: Sequence[Any]) -> Replication:
        return parse_replication(parse_info(replies[0]))

    question: list[tuple[object, ...]] = [("INFO", "replication")]
    answers = run.pool.exchange({node: Message(run.pool.node(node), question, parse, timeout_s) for node in addresses})
    for address, answer in answers.items():
        run.record.role_seen(address, isinstance(answer, Replication) and answer.is_master)
    return answers


def wait_applied(
    run: Run,
    addresses: Sequence[Address],
    wanted: Position,
    deadline_s: float,
    meanwhile: Callable[[], None] = lambda: None,
) -> dict[Address, str]:
    """Wait until every node has applied the replication stream up to ``wanted``.

    Args:
        run: The run.
        addresses: The nodes.
        wanted: The replication id and offset to reach.
        deadline_s: When to give up, in monotonic seconds.
        meanwhile: Called before each poll.

    Returns:
        The nodes that had not applied it by the deadline, each with the reason.
    """
    behind = dict.fromkeys(addresses, NOT_ASKED)
    if not behind:
        return behind
    # A query that has less than a round trip always fails, and costs the connection.
    shortest_s = 2 * max(run.round_trips) / 1000
    for wait in run.polling_loop(FAST_POLL_S, deadline_s=deadline_s, strict=True):
        left_s = deadline_s - run.clock.now_s()
        meanwhile()
        answers = replications(run, tuple(behind), min(max(left_s, shortest_s), FAST_ANSWER_S))
        # In the last round a node may not have enough time to answer. Then its earlier reason stays.
        cut_short = left_s < FAST_ANSWER_S
        behind = {
            address: behind[address]
            if cut_short and isinstance(answer, LinkError) and behind[address] != NOT_ASKED
            else text
            for address, answer in answers.items()
            if (text := why_behind(answer, wanted))
        }
        if not behind:
            break
        wait.pending = each(behind)
    return behind


def why_behind(answer: Replication | ServerError, wanted: Position) -> str:
    """Explain why a replica has not reached the replication offset ``wanted``. Return an empty string if it has."""
    if isinstance(answer, ServerError):
        return answer.message
    if answer.has_applied(wanted):
        return ""
    if answer.replid != wanted.replid:
        return "its replication id differs from the master's: a node may have restarted or changed its role"
    link = "up" if answer.link_up else "down"
    return f"it has applied offset {answer.applied_offset} of {wanted}, and its replication link is {link}"


def why_not_following(run: Run, node: Address, answer: Replication, master: Address, new: Replication | None) -> str:
    """Explain why ``node`` is not replicating from the new master. Return an empty string if it is.

    ``answer`` is the node's ``INFO replication``, and ``new`` is the master's, or ``None`` if that is not available.
    """
    if answer.is_master:
        return "it still reports the role master"
    if not run.same_now(answer.master, master):
        return f"it follows {answer.master}"
    fault = link_fault(run.snapshot, NodeView(node, replication=answer), answer, NodeView(master, replication=new))
    return f"it {fault.cause}" if fault else ""


def roles_of_all(run: Run, master: Address, others: Sequence[Address] = ()) -> dict[Address, str | None]:
    """Query the roles of ``master``, ``others`` and all nodes in the plan, in that order.

    An unreachable node maps to ``None``.
    """
    plan = run.record.plan
    known = (*plan.others, plan.replica_to_promote, plan.old_master) if plan else ()
    nodes: list[Address] = []
    for address in (master, *others, *known):
        # A Sentinel may spell the address of a node in another way.
        if not any(run.same_now(address, node) for node in nodes):
            nodes.append(address)
    roles = run.pool.gather(nodes, lambda address: role(run, address))
    return {address: answer if isinstance(answer, str) else None for address, answer in roles.items()}


def replica_roles(run: Run, plan: Plan) -> dict[Address, str | None]:
    """Query the current role of every node in the plan but the old master. An unreachable node maps to ``None``."""
    others = [address for address in plan.others if not run.same_now(address, plan.old_master)]
    roles = run.pool.gather([plan.replica_to_promote, *others], lambda address: role(run, address))
    return {address: answer if isinstance(answer, str) else None for address, answer in roles.items()}
