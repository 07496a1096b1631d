# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Repoints a node to the new master, unless it may belong to another deployment or hold the last copy of the data.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping

from ..._client.clients import commands_to_follow, kill_blocked_commands
from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.errors import ServerError
from ..._model.identity import NO_REPLID, own_nodes
from ..._model.replies import Replication, parse_info, parse_replication
from ..._plan.plan import Plan
from ..._state.commands import is_reachable
from ..context import Run
from ..queries.crashes import why_data_are_in_doubt
from ..queries.nodes import FAST_ANSWER_S, replication, replications, role
from ..queries.sentinels import poll_sentinels
from ..record import why_two_masters
from .config_files import rewrite, save_role

OWN_TRANSACTION_BYTES = (15, 38)
"""The bytes that Redis 6.0 replicates for INFO inside a transaction: MULTI, with or without a SELECT before it.

They are no write of a client. A write is longer, or brings a SELECT of its own.
"""


def repoint_if_safe(run: Run, plan: Plan, address: Address, master: Address) -> bool:
    """Query a node's current role, and make it a replica of ``master`` if that is safe.

    Return ``False``, with a note, if the node is unreachable or must be left alone. ``True`` does not guarantee that
    ``REPLICAOF`` succeeded.
    """
    try:
        now = replication(run, address, timeout_s=FAST_ANSWER_S + 2 * max(run.round_trips) / 1000)
    except ServerError as error:
        run.note(
            f"{address} could not be told to follow {master} ({error.message}); Sentinel should reconfigure it later"
        )
        return False
    if left_alone := unsafe_to_repoint(run, plan, master, {address: now}):
        run.note(f"{address} was not told to follow {master}: {left_alone[address]}")
        return False
    let_follow(run, address, now, master)
    return True


def let_follow(run: Run, address: Address, before: Replication, master: Address) -> None:
    if not before.is_master and run.same_now(before.master, master):
        run.timeline.add(EntryKind.FOLLOWING, address, f"{address} follows {master} already")
        return
    client, master = run.pool.node(address), run.snapshot.address_to_send(master)
    try:
        if before.is_master:
            _demote_stray(run, address, master)
            save_role(run, address)
        else:
            # In one write: after a kill in between, the next run would see nothing wrong, and leave the old file.
            rewrite(run, client, *commands_to_follow(client, master, is_master=False), once=True)
    except ServerError as error:
        # Perhaps only the reply is lost.
        run.note(
            f"{address} did not confirm that it follows {master} ({error.message}); if necessary, Sentinel should"
            " reconfigure it later"
        )
        return
    run.timeline.add(EntryKind.FOLLOWING, address, f"{address} was told to follow {master}")


def reconnect_at_once(run: Run, address: Address, now: Replication) -> None:
    """Make a demoted Redis 6.2 master reconnect to the new master now, if its replication link is still down.

    ``now`` is the node's ``INFO replication``. A sync attempt made before the promotion fails, and the node would retry
    only a second later, when the backlog may be too short for a partial resync. Redis 6.0 cannot be hurried this way.

    Raises:
        ServerError: The node cannot be told.
    """
    node = run.snapshot.node(address)
    waits = not now.link_up and not now.sync_in_progress
    if now.master is not None and waits and node is not None and node.compatible_version[:2] == (6, 2):
        # The server ignores the address that it already has.
        detour = ("REPLICAOF", address.host, address.port)
        run.pool.node(address).transact(detour, ("REPLICAOF", now.master.host, now.master.port))


def _demote_stray(run: Run, address: Address, master: Address) -> None:
    """Demote an extra master that no Sentinel reports, and record whether that loses writes.

    For example, HAProxy sees ``role:master`` and sends writes to the node. They are gone once it resyncs from
    ``master``.
    """
    node = run.snapshot.node(address)
    old = node is not None and node.compatible_version < (6, 2, 0)
    client = run.pool.node(address)
    closing = kill_blocked_commands(client, is_master=True)
    before = replication(run, address) if old else None
    *_closed, info, _ok = client.transact(*closing, ("INFO", "replication"), ("REPLICAOF", master.host, master.port))
    own = parse_replication(parse_info(info))
    if before is not None and own.offset - before.offset in OWN_TRANSACTION_BYTES:
        own = before
    written_bytes = own.offset - own.second_offset + 1
    # The set is copied, because other threads may add to it meanwhile.
    run.record.master_checked([seen for seen in run.record.seen_masters.copy() if run.same_now(seen, address)])
    run.timeline.add(
        EntryKind.STRAY_DEMOTED,
        address,
        f"{address} was a master too, and its offset had grown by {written_bytes} bytes"
        if own.second_offset >= 0
        else f"{address} was a master too",
    )
    run.note(f"{address} was a second master until this run demoted it, and may need a full resync")
    if run.same_now(address, run.record.old_master) and (written_bytes <= 0 or own.second_offset < 0):
        # A master without replicas does not count its writes, so its offset proves nothing after a restart.
        run.record.deny_lossless(why_two_masters(address))
    elif written_bytes > 0:
        grew = f", and its offset grew by {written_bytes} bytes" if own.second_offset >= 0 else ""
        run.record.deny_lossless(
            f"{address} was a second master{grew}: any writes that it accepted in that time are lost"
        )


def unsafe_to_repoint(
    run: Run, plan: Plan, master: Address, known: Mapping[Address, Replication]
) -> dict[Address, str]:
    """Return the nodes in ``known`` that must not be made replicas of ``master``, each with the reason.

    Such a node may be an unrelated server that reuses the address, may hold the last copy of the data, or is now
    reported as master by a Sentinel. ``REPLICAOF`` would overwrite its data.
    """
    found = {
        address: _why_not_ours(run, plan, master, address, state)
        for address, state in known.items()
        if _has_changed(run, address, state)
    }
    run.record.strangers_seen(
        address for address, why in found.items() if why and not is_reachable(run.snapshot, address)
    )
    old = known.get(plan.old_master)
    if old is not None and old.is_master and run.record.demoted_first:
        # The old master was ours a moment ago, even if a restart without its data has given it another replid.
        found[plan.old_master] = _why_it_may_have_the_last_copy(run, plan, master)
    if any(state.is_master for state in known.values()):
        named = [reply.reported for reply in poll_sentinels(run).replies.values()]
        found.update(
            {
                address: f"a Sentinel now reports {address} as the master"
                for address in known
                if any(run.same_now(address, reported) for reported in named)
            }
        )
    return {address: text for address, text in found.items() if text}


def _why_it_may_have_the_last_copy(run: Run, plan: Plan, master: Address) -> str:
    """Explain why an old master that has become a master again must not be demoted.

    For example, the new ``master`` restarted empty, so a resync would erase the only copy of the data. Return an empty
    string if the new master continues the old one's replication history.
    """
    if role(run, master) != "master":
        return f"{master} does not report the role master"
    return why_data_are_in_doubt(run, plan, master)


def _has_changed(run: Run, address: Address, now: Replication) -> bool:
    """Return whether the server at ``address`` may have been replaced, so that its identity must be checked.

    That is so if it was unreachable when the run began, or if its ``INFO replication`` (``now``) shows a master.
    """
    return now.is_master or not is_reachable(run.snapshot, address)


def _why_not_ours(run: Run, plan: Plan, master: Address, asked: Address, now: Replication) -> str:
    """Explain why the node ``asked`` with replication state ``now`` seems to belong to another deployment.

    Return an empty string if it replicates from one of our nodes, or shares a replication id with one.
    """
    ours = own_nodes(run.snapshot)
    replids = {
        replid for node in ours if node.replication for replid in (node.replication.replid, node.replication.replid2)
    }
    # The demoted master passes the new master's replid on. A replica that is promoted after that remembers no older
    # one.
    new = replications(run, (master,), FAST_ANSWER_S)[master]
    if isinstance(new, Replication):
        replids |= {new.replid, new.replid2}
    if not replids.isdisjoint({now.replid, now.replid2} - {NO_REPLID, ""}):
        return ""
    if any(
        run.same_now(now.master, address) for address in (master, plan.old_master, *(node.address for node in ours))
    ):
        return ""
    return (
        f"{asked} could not be queried when the run began, and has an unfamiliar replication id, so it may belong to"
        " another deployment"
        if now.master
        else f"{asked} is a master with an unfamiliar replication id, so it may have restarted or belong to another"
        " deployment"
    )
