# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""After the promotion: make the other replicas follow the new master, and disconnect clients that stayed at the old master.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import functools
from collections.abc import Mapping, Sequence

from ..._checks.commands import is_asked
from ..._model.address import Address
from ..._model.entry_kinds import EntryKind
from ..._model.errors import ServerError
from ..._model.identity import NO_REPLID, own_nodes
from ..._model.replies import Replication, parse_info, parse_replication
from ..._model.steps import DISCONNECT, FOLLOW
from ..._model.strategy import PromotedBy
from ..._plan.plan import Plan
from ..config_files import save_role
from ..context import Run, Wait, each
from ..disconnect import close_connections, send_away_if_due
from ..faults.crash import why_data_are_in_doubt
from ..outage import ask_if_writable
from ..queries import FAST_ANSWER_S, applied, is_named, look, replication, role
from ..result import second_master
from .announce import Promotion

FULL_SYNC_POLL_S = 0.1
OWN_TRANSACTION_BYTES = (15, 38)
"""The bytes that Redis 6.0 adds to its replication stream for INFO inside a transaction: MULTI, with or without a SELECT before it (seen on 6.0.16).

They are no write of a client. A write is longer, or brings a SELECT of its own.
"""


# ---- follow ----------------------------------------------------------------------------------------------------------


def follow(run: Run, plan: Plan, promotion: Promotion) -> list[Address]:
    """Make every replica that can resynchronise partially follow the new master, and write the roles to the configuration files.

    Returns:
        The replicas that need a full synchronisation. They are left to :func:`follow_in_turn`, so that nothing else waits for them.
    """
    with run.step(FOLLOW):
        ask_if_writable(run, promotion.master)
        if promotion.by == PromotedBy.MODULE or promotion.for_leader:
            # If Sentinel promotes, its transaction also writes the file.
            save_role(run, promotion.master)
        rest = [
            address
            for address in dict.fromkeys((plan.replica_to_promote, *plan.other_candidates, *plan.lagging, *plan.others))
            if not run.same_now(address, promotion.master) and not run.same_now(address, plan.old_master)
        ]
        before = run.pool.gather(rest, lambda address: replication(run, address, timeout_s=FAST_ANSWER_S))
        known = {address: it for address, it in before.items() if isinstance(it, Replication)}
        for address, it in before.items():
            if not isinstance(it, Replication):
                run.note(f"{address} could not be told to follow {promotion.master} ({it.message}); Sentinel does it")
        for address, text in _left_alone(run, plan, promotion.master, known).items():
            run.note(f"{address} was not told to follow {promotion.master}: {text}")
            del known[address]
        quick, slow = _by_cost(run, promotion.master, known)
        run.pool.gather(quick, lambda address: _let_follow(run, address, known[address], promotion.master))
        _ask_again_if_refusing(run, promotion.master)
        return slow


def _ask_again_if_refusing(run: Run, master: Address) -> None:
    if run.record.refusal is not None:
        ask_if_writable(run, master)


def _left_alone(run: Run, plan: Plan, master: Address, known: Mapping[Address, Replication]) -> dict[Address, str]:
    """Nodes that must not be told to follow, each with the reason: another server may have the address now, or a Sentinel names the node."""
    found = {
        address: _why_not_ours(run, plan, master, it) for address, it in known.items() if _has_changed(run, address, it)
    }
    old = known.get(plan.old_master)
    if old is not None and old.is_master and run.record.demoted_first:
        # It was ours a moment ago. After a restart without its data it has another history.
        found[plan.old_master] = _why_it_may_have_the_last_copy(run, plan, master)
    if any(it.is_master for it in known.values()):
        named = [said.named for said in look(run).said.values()]
        found.update(
            {
                address: "a Sentinel names it by now"
                for address in known
                if any(run.same_now(address, it) for it in named)
            }
        )
    return {address: text for address, text in found.items() if text}


def _why_it_may_have_the_last_copy(run: Run, plan: Plan, master: Address) -> str:
    """Why an old master that is a master again must keep its data. Empty if the new master is seen to have gone on from them."""
    if role(run, master) != "master":
        return f"{master} does not say that it is a master"
    return why_data_are_in_doubt(run, plan, master)


def _has_changed(run: Run, address: Address, now: Replication) -> bool:
    """Whether a node did not answer when the run began, or is a master now. Then another server may have its address."""
    return now.is_master or not is_asked(run.snapshot, address)


def _why_not_ours(run: Run, plan: Plan, master: Address, now: Replication) -> str:
    """Why a node does not seem to belong to this deployment. Empty if it follows a node of it, or shares its replication history."""
    ours = own_nodes(run.snapshot)
    histories = {
        replid for node in ours if node.replication for replid in (node.replication.replid, node.replication.replid2)
    }
    # The demoted master passes the new master's history on. A replica that is promoted after that remembers no older one.
    new = applied(run, (master,), FAST_ANSWER_S)[master]
    if isinstance(new, Replication):
        histories |= {new.replid, new.replid2}
    if not histories.isdisjoint({now.replid, now.replid2} - {NO_REPLID, ""}):
        return ""
    if any(
        run.same_now(now.master, address) for address in (master, plan.old_master, *(node.address for node in ours))
    ):
        return ""
    return (
        "it did not answer when the run began, and has another history of writes now"
        if now.master
        else "it is a master of another history of writes"
    )


def follow_in_turn(run: Run, plan: Plan, costly: Sequence[Address], master: Address, deadline_s: float) -> None:
    """Make the replicas that need a full synchronisation follow, one after the other. Each costs the new master a copy of all its data.

    The copy for one replica may take minutes. So each replica is asked anew before its turn. The function stops when the time is over, when this
    master has become a replica, or when no Sentinel names it any more. The end of the run reports the replicas that do not follow yet.
    """
    if not costly:
        return
    with run.step(FOLLOW):
        for address in costly:
            if run.clock.now_s() >= deadline_s or role(run, master) == "replica":
                return
            if not is_named(run, look(run), master):
                return
            if let_follow_anew(run, plan, address, master):
                _wait_linked(run, address, master, deadline_s)


def let_follow_anew(run: Run, plan: Plan, address: Address, master: Address) -> bool:
    """Ask a node what it is now, and make it follow ``master``. Return whether it was told to."""
    try:
        now = replication(run, address, timeout_s=FAST_ANSWER_S)
    except ServerError as error:
        run.note(f"{address} could not be told to follow {master} ({error.message}); Sentinel does it")
        return False
    if left_alone := _left_alone(run, plan, master, {address: now}):
        run.note(f"{address} was not told to follow {master}: {left_alone[address]}")
        return False
    _let_follow(run, address, now, master)
    return True


def _by_cost(run: Run, master: Address, known: Mapping[Address, Replication]) -> tuple[list[Address], list[Address]]:
    """The nodes that surely can resynchronise partially, and those that may need a full synchronisation."""
    try:
        new = replication(run, master, timeout_s=FAST_ANSWER_S)
    except ServerError:
        return list(known), []
    quick = [address for address, it in known.items() if _resynchronises_partially(it, new)]
    return quick, [address for address in known if address not in quick]


def _resynchronises_partially(replica: Replication, master: Replication) -> bool:
    in_history = replica.replid == master.replid or (
        replica.replid == master.replid2 and replica.applied_offset <= master.second_offset
    )
    return in_history and replica.applied_offset + 1 >= master.backlog_first_offset


def _let_follow(run: Run, address: Address, before: Replication, master: Address) -> None:
    if not before.is_master and run.same_now(before.master, master):
        run.timeline.add(EntryKind.FOLLOWING, address, f"{address} follows {master} already")
        return
    client = run.pool.node(address)
    try:
        if before.is_master:
            _demote_stray(run, address, master)
        else:
            client.execute_once("REPLICAOF", master.host, master.port)
    except ServerError as error:
        run.note(f"{address} could not be told to follow {master} ({error.message}); Sentinel does it")
        return
    save_role(run, address)
    run.timeline.add(EntryKind.FOLLOWING, address, f"{address} was told to follow {master}")


def _demote_stray(run: Run, address: Address, master: Address) -> None:
    """Make a second master, which no Sentinel names, a replica. A proxy that looks at roles may have sent writes to it: then they are lost."""
    node = run.snapshot.node(address)
    old = node is not None and node.compatible_version < (6, 2, 0)
    before = replication(run, address) if old else None
    info, _ok = run.pool.node(address).transact(("INFO", "replication"), ("REPLICAOF", master.host, master.port))
    own = parse_replication(parse_info(info))
    if before is not None and own.offset - before.offset in OWN_TRANSACTION_BYTES:
        own = before
    written_bytes = own.offset - own.second_offset + 1
    if run.same_now(address, run.record.beside):
        run.record.beside = None
    run.timeline.add(
        EntryKind.STRAY_DEMOTED, address, f"{address} was a master too, and had gone on for {written_bytes} bytes"
    )
    run.note(f"{address} was a master for a moment, too, and may resynchronise in full")
    if run.same_now(address, run.record.old_master) and (written_bytes <= 0 or own.second_offset < 0):
        # A master without replicas does not count its writes, so its offset proves nothing after a restart.
        run.record.deny_lossless(second_master(address))
    elif written_bytes > 0:
        run.record.deny_lossless(
            f"{address} was a master for a moment, too, and its history went on for {written_bytes} bytes: writes among them are lost"
        )


def _wait_linked(run: Run, address: Address, master: Address, deadline_s: float) -> None:
    """Wait until the replica has its copy of the data, or the time is over.

    The wait also ends if another failover has changed the role of the replica or of the new master. No copy would come then.
    """
    wait = Wait(run)
    while run.clock.now_s() < deadline_s:
        try:
            answer = replication(run, address, timeout_s=1.0)
        except ServerError:
            return
        if answer.link_up or not run.same_now(answer.master, master) or role(run, master) == "replica":
            return
        _ask_again_if_refusing(run, master)
        send_away_if_due(run)
        wait.tell(functools.partial(_late_copy, run, address, answer, master))
        run.clock.sleep(FULL_SYNC_POLL_S)


def _late_copy(run: Run, address: Address, answer: Replication, master: Address) -> str:
    return each({address: why_not_following(run, answer, master)})


def why_not_following(run: Run, answer: Replication, master: Address) -> str:
    """Why a node does not follow the new master. Empty if it does."""
    if answer.is_master:
        return "it still says that it is a master"
    if not run.same_now(answer.master, master):
        return f"it follows {answer.master}"
    if answer.sync_in_progress:
        left = f", {answer.sync_left_bytes} bytes left" if answer.sync_left_bytes >= 0 else ""
        return f"it is in the middle of a full synchronisation{left}"
    return "" if answer.link_up else "its link to the new master is down"


# ---- disconnect clients ----------------------------------------------------------------------------------------------


def disconnect_clients(run: Run, plan: Plan, master: Address) -> None:
    """Close the connections of clients that still read or subscribe at the old master, as Sentinel does. No write is waiting there any more."""
    with run.step(DISCONNECT):
        old_master = plan.old_master
        try:
            now = replication(run, old_master)
            if now.is_master or not run.same_now(now.master, master):
                let_follow_anew(run, plan, old_master, master)
            save_role(run, old_master)
            _ask_again_if_refusing(run, master)
            close_connections(run, run.pool.node(old_master))
            run.timeline.add(EntryKind.DISCONNECTED, old_master, f"the connections of {old_master} were closed")
        except ServerError as error:
            run.left(f"{not_closed(old_master)}: {error.message}")


def not_closed(old_master: Address) -> str:
    """How the entry begins that is left to do if the old master could not be asked."""
    return f"the connections of {old_master} could not be closed, its configuration not rewritten"


def demote_again(run: Run, plan: Plan, master: Address) -> None:
    """Demote an old master that has come back as a master, unless it may have the last copy of the data. Then send its clients away."""
    old_master = plan.old_master
    if not let_follow_anew(run, plan, old_master, master) or role(run, old_master) != "replica":
        return
    try:
        close_connections(run, run.pool.node(old_master))
    except ServerError as error:
        run.left(f"the connections of {old_master} could not be closed: {error.message}")
        return
    run.timeline.add(EntryKind.DISCONNECTED, old_master, f"the connections of {old_master} were closed")
    run.record.left[:] = [it for it in run.record.left if not it.startswith(not_closed(old_master))]
