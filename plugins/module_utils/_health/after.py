# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What ``health_check`` checks of the nodes after the master was moved: situation -> named checks.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import replace

from .._checks.access import node_check
from .._checks.eligibility import REPLICA_REMEDIES
from .._checks.markers import plain_priority
from .._checks.min_replicas import good_replicas, refuses_writes, wanted_replicas
from .._checks.result import CRITICAL, OK, WARNING, Check
from .._model.address import Address
from .._model.refusals import MAY_WRITE, clients_in_words, parse_refusals, writers
from .._model.replies import Replication
from .._model.snapshot import NodeView, lag_bytes
from .context import UNKNOWN, CheckContext, counted, listed

STILL_THERE_S = 10
"""A connection whose write was refused counts for so long after its last command."""


def check_nodes_reachable(s: CheckContext) -> list[Check]:
    """``nodes_reachable``: every node that the Sentinels know can be asked. A node that did not answer in the baseline is only a warning."""
    checks = []
    for node in s.snapshot.nodes:
        if not node.reachable:
            before = s.before(node.address)
            check = node_check(s.snapshot, node.address, node.error, node.error_code)
            if before is not None and not before.reachable:
                checks.append(Check("nodes_reachable", WARNING, f"{check.detail} (as in the baseline)", check.remedy))
            else:
                checks.append(replace(check, name="nodes_reachable"))
    return checks or [Check("nodes_reachable", OK, f"all {counted(len(s.snapshot.nodes), 'node')} answer")]


def check_one_master(s: CheckContext) -> list[Check]:
    """``one_master``: exactly one node says that it is a master, and the Sentinels name this node."""
    masters = [node.address for node in s.nodes if node.is_master]
    named = s.snapshot.master_address
    if len(masters) == 1 and s.snapshot.same(masters[0], named):
        return [Check("one_master", OK, f"{masters[0]} is the only master among {counted(len(s.nodes), 'node')}")]
    if not masters:
        return [
            Check(
                "one_master",
                CRITICAL,
                f"no node says that it is a master; the Sentinels name {named or 'different ones'}",
                "Run redis_ha.sentinel.failover again: it finishes what was interrupted. Sentinel itself needs about half a minute.",
            )
        ]
    if len(masters) == 1:
        return [
            Check(
                "one_master",
                CRITICAL,
                f"{masters[0]} says that it is the master; the Sentinels name {named or 'different ones'}",
                "Wait ten seconds and look again. If they still differ, run redis_ha.sentinel.failover with expected_master.",
            )
        ]
    return [
        Check(
            "one_master",
            CRITICAL,
            f"{listed(masters)} all say that they are masters; the Sentinels name {named or 'different ones'}",
            "Sentinel demotes those that it does not name within about 20 s: wait and look again. What is written to them meanwhile is lost.",
        )
    ]


def check_master_moved(s: CheckContext) -> list[Check]:
    """``master_moved``: the master is another node than in the baseline, and the configuration epoch is higher."""
    if s.baseline is None or s.snapshot.master_address is None:
        return []
    epoch = max((view.master.config_epoch for view in s.snapshot.informed_sentinels if view.master), default=0)
    now, before = s.snapshot.master_address, s.baseline.master
    if before is None:
        return [Check("master_moved", OK, f"{UNKNOWN}the baseline does not tell which node was the master")]
    if s.old_master is None:
        return [
            Check(
                "master_moved",
                WARNING,
                f"{now} was the master in the baseline, too (configuration epoch {s.baseline.config_epoch}, now {epoch})",
                "If it was to be moved: the result of redis_ha.sentinel.failover says why it was not.",
            )
        ]
    if epoch > s.baseline.config_epoch:
        return [
            Check(
                "master_moved",
                OK,
                f"from {before} to {now}, configuration epoch from {s.baseline.config_epoch} to {epoch}",
            )
        ]
    return [
        Check(
            "master_moved",
            CRITICAL,
            f"from {before} to {now}, but the configuration epoch is {epoch} as before ({s.baseline.config_epoch}): Sentinel did not move it",
            "Somebody configured the Sentinels anew by hand, or one was restored from an old file. Look at all of them with topology_info.",
        )
    ]


def check_baseline(s: CheckContext) -> list[Check]:
    """``baseline_read``: everything in the baseline can be read. Checked only if there is a baseline."""
    if s.baseline is None:
        return []
    if not s.baseline.unread:
        return [Check("baseline_read", OK, "the baseline can be read")]
    return [
        Check(
            "baseline_read",
            WARNING,
            f"Ansible has masked text in the baseline that looks like a password, so {listed(s.baseline.unread)} cannot be identified",
            "What depends on it is not compared. This happens if a password is a part of a host's name: choose a longer password.",
        )
    ]


def check_history(s: CheckContext) -> list[Check]:
    """``history_kept``: the new master took over the old master's history, at or after the offset of the baseline."""
    master = s.master
    old = s.before(s.old_master) if s.old_master else None
    if old is None or master is None or master.replication is None or old.offset is None or not old.replid:
        return []
    replication = master.replication
    if old.replid == replication.replid:
        kept = replication.offset
    elif old.replid == replication.replid2:
        kept = replication.second_offset - 1
    else:
        return [
            Check(
                "history_kept",
                OK,
                f"{UNKNOWN}{master.address} remembers one earlier history, and that is not the one of {old.address}: the master was moved again since, "
                "or restarted",
            )
        ]
    if kept >= old.offset:
        return [
            Check(
                "history_kept",
                OK,
                f"{master.address} took over at offset {kept}, and {old.address} was at {old.offset} in the baseline",
            )
        ]
    return [
        Check(
            "history_kept",
            CRITICAL,
            f"{master.address} took over at offset {kept}, and {old.address} had been at {old.offset} in the baseline already: the writes between are lost",
            "If the old master does not follow the new one yet, stop it before it is overwritten, and recover what it holds.",
        )
    ]


def check_old_master(s: CheckContext) -> list[Check]:
    """``old_master``: the master of the baseline is a replica now and, as far as can be seen, still will be one after a restart."""
    if s.old_master is None:
        return []
    node = s.snapshot.node(s.old_master)
    if node is None or not node.reachable:
        error, code = (node.error, node.error_code) if node else ("no Sentinel lists it", "")
        check = node_check(s.snapshot, s.old_master, error, code)
        return [replace(check, name="old_master", detail=f"the old master cannot be asked: {check.detail}")]
    if node.is_master:
        return [
            Check(
                "old_master",
                CRITICAL,
                f"the old master {node.address} still says that it is a master",
                "Sentinel demotes it within about 20 s. If it does not: REPLICAOF the new master and CONFIG REWRITE on it. What is written to it "
                "meanwhile is lost.",
            )
        ]
    saved = s.evidence.role_saves.get(node.address)
    if saved:
        return [
            Check(
                "old_master",
                CRITICAL,
                f"the old master {node.address} cannot save its role: {saved}",
                "Look for a full disk, and at the owner and the permissions of its file and of the folder. Until then, a restart makes it a master.",
            )
        ]
    if saved == "":
        return [Check("old_master", OK, f"{node.address} is a replica, and its configuration file says so")]
    if node.info.get("config_file") == "":
        return [
            Check(
                "old_master",
                WARNING,
                f"the old master {node.address} is a replica, but was started without a configuration file: after a restart it is a master again",
                "Start it with a file that it can write to. Otherwise Sentinel needs about 20 s after each restart to make it a replica again.",
            )
        ]
    return [
        Check(
            "old_master",
            OK,
            f"{node.address} is a replica; no server tells whether its configuration file says so (check_config_writable writes it)",
        )
    ]


def check_followers(s: CheckContext) -> list[Check]:
    """``replica_follows``, one for each replica: it follows the master directly, its link is up, and it is in step."""
    master = s.master
    address = s.snapshot.master_address
    if address is None:
        return []
    checks = []
    for node in s.nodes:
        if s.snapshot.same(node.address, address):
            continue
        reason, remedy = _not_following(s, node, master)
        if reason:
            checks.append(Check("replica_follows", CRITICAL, f"{node.address} {reason}", remedy))
        else:
            lag = lag_bytes(s.snapshot, node.replication) if node.replication else None
            behind = "" if lag is None else f", {lag} bytes behind"
            checks.append(Check("replica_follows", OK, f"{node.address} follows {address}, link up{behind}"))
    return checks


_SENTINEL_WILL = (
    "Sentinel makes it follow the master within failover-timeout. By hand, if no write that only it has is needed: REPLICAOF the master, "
    "then CONFIG REWRITE on it."
)


def _not_following(s: CheckContext, node: NodeView, master: NodeView | None) -> tuple[str, str]:
    """Why a node does not follow as it should, and what to do; two empty texts if it does."""
    replication = node.replication
    if replication is None:
        return "says nothing of its replication", "Look at it with INFO replication."
    if replication.is_master:
        return "says that it is a master", _SENTINEL_WILL
    if not s.snapshot.same(replication.master, s.snapshot.master_address):
        chained = any(s.snapshot.same(replication.master, other.address) for other in s.nodes if not other.is_master)
        kind = "is chained: it" if chained else "does not follow the master: it"
        return f"{kind} follows {replication.master}", _SENTINEL_WILL
    if node.info.get("loading", "0") != "0":
        return "is loading its data", REPLICA_REMEDIES["target_loading"]
    if replication.sync_in_progress:
        left = f", {replication.sync_left_bytes} bytes left" if replication.sync_left_bytes >= 0 else ""
        return f"is in the middle of a full synchronisation{left}", REPLICA_REMEDIES["target_syncing"]
    if not replication.link_up:
        since = f" for {replication.link_down_s} s" if replication.link_down_s >= 0 else ""
        return f"has no link to the master{since}", REPLICA_REMEDIES["target_link_down"]
    if master is None or master.replication is None:
        return "", ""
    return _out_of_step(s, node.address, replication, master.replication)


def _out_of_step(s: CheckContext, address: Address, replica: Replication, master: Replication) -> tuple[str, str]:
    if stale := replica.why_link_is_stale(master):
        return f"calls its link up, but {stale}", REPLICA_REMEDIES["target_link_down"]
    later = s.evidence.later.get(address)
    if later is not None and later.applied_offset < master.offset and later.applied_offset <= replica.applied_offset:
        return (
            f"stands still at offset {later.applied_offset}, the master was at {master.offset}",
            "Look for a pause (CLIENT UNPAUSE) or a command that blocks it, and at its log.",
        )
    lag = lag_bytes(s.snapshot, replica)
    if lag is not None and lag > s.thresholds.max_lag_bytes:
        return (
            f"is {lag} bytes behind the master, {s.thresholds.max_lag_bytes} are allowed",
            "Wait until it has caught up, or raise max_lag_bytes.",
        )
    return "", ""


def check_not_chained(s: CheckContext) -> list[Check]:
    """``no_chain``: no replica that should follow the master follows another replica.

    A replica that Sentinel does not list may be part of a cascade that somebody wants, so it does not count. It counts behind the old master,
    because it was attached to the master directly.
    """
    chains = [
        (node, attached.address)
        for node in s.nodes
        if not node.is_master and node.replication is not None
        for attached in node.replication.attached
        if attached.address.port and not s.snapshot.same(attached.address, s.snapshot.master_address)
        if _is_listed(s, attached.address) or s.snapshot.same(node.address, s.old_master)
    ]
    if not chains:
        return [Check("no_chain", OK, "every replica follows the master itself, not another replica")]
    return [
        Check(
            "no_chain",
            CRITICAL,
            f"{follower} is chained behind the replica {node.address}",
            _SENTINEL_WILL,
        )
        for node, follower in chains
    ]


def _is_listed(s: CheckContext, address: Address) -> bool:
    return any(s.snapshot.same(row.address, address) for view in s.snapshot.informed_sentinels for row in view.replicas)


def check_refused_clients(s: CheckContext) -> list[Check]:
    """``refused_clients``: no client still sends writes to a replica."""
    replicas = [node for node in s.nodes if node.replication and not node.is_master and node.replication.read_only]
    checks = [
        Check(
            "refused_clients",
            WARNING,
            f"the replica {node.address} refuses {refused}",
            f"Lead these clients to the master. If they come through a proxy that has noticed the move by now, send CLIENT KILL TYPE normal to"
            f" {node.address}. docs/clients.md has settings for libraries and for HAProxy.",
        )
        for node in replicas
        if (refused := _refused_writes(s, node))
    ]
    unasked = [node.address for node in replicas if s.evidence.clients.get(node.address) is None]
    fine = (
        f"{UNKNOWN}{listed(unasked)} did not list their clients" if unasked else "no client sends writes to a replica"
    )
    return checks or [Check("refused_clients", OK, fine)]


def _refused_writes(s: CheckContext, replica: NodeView) -> str:
    """Whose writes a replica refuses. Empty if nothing shows that it refuses any."""
    now = s.evidence.refusals.get(replica.address)
    count = now.since(parse_refusals(replica.info)).writes if now is not None else None
    rows = [row for row in s.evidence.clients.get(replica.address) or () if row.idle_s <= STILL_THERE_S]
    if found := writers(rows, MAY_WRITE if count else ()):
        return f"the writes of {clients_in_words(found)}"
    return f"writes ({count} during this check) of clients that its list does not show" if count else ""


def check_resyncs(s: CheckContext) -> list[Check]:
    """``resynchronised``: how many partial and full synchronisations the new master has served since the baseline, if that can be told."""
    master = s.master
    before = s.before(master.address) if master is not None and s.old_master else None
    if master is None or before is None:
        return []
    if not before.run_id or before.run_id != master.run_id or before.full_resyncs is None:
        text = f"{UNKNOWN}{master.address} was restarted since the baseline, or could not be asked then"
        return [Check("resynchronised", OK, text)]
    full, partial = master.sync_counters
    full -= before.full_resyncs
    partial -= before.partial_resyncs or 0
    said = f"since the baseline {master.address} served {partial} partial and {full} full synchronisations"
    if full <= 0:
        return [Check("resynchronised", OK, said)]
    return [
        Check(
            "resynchronised",
            WARNING,
            said,
            "Nothing is lost. If no replica was restarted meanwhile, raise repl-backlog-size on every node, so that a partial one is enough next time.",
        )
    ]


def check_min_replicas_after(s: CheckContext) -> list[Check]:
    """``min_replicas``: the master accepts writes."""
    master = s.master
    if master is None:
        return []
    wanted, good = wanted_replicas(master), good_replicas(master)
    if wanted and good is not None and good < wanted:
        return [refuses_writes(master, good, wanted)]
    return [Check("min_replicas", OK, "min-replicas-to-write is met")]


def check_priorities(s: CheckContext) -> list[Check]:
    """``priorities_restored``: every node has the ``replica-priority`` that it had in the baseline."""
    if s.baseline is None:
        return []
    changed = []
    for node in s.nodes:
        before = s.before(node.address)
        now = node.replication.priority if node.replication else -1
        if before is None or before.priority is None or now < 0:
            continue
        then = plain_priority(before.priority)
        if plain_priority(now) != then:
            changed.append((node.address, then, plain_priority(now)))
    if not changed:
        return [Check("priorities_restored", OK, "every node has the replica-priority of the baseline")]
    return [
        Check(
            "priorities_restored",
            WARNING,
            f"{address} has replica-priority {now}, in the baseline it had {then}",
            f"If nobody meant to change it: CONFIG SET replica-priority {then}, then CONFIG REWRITE on it.",
        )
        for address, then, now in changed
    ]
