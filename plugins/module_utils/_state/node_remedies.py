# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The remedy for each state of a node.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence

from .._model.address import Address
from .._model.command_line import Remedy
from .._model.condition import Condition
from .._model.errors import ErrorKind
from .._model.hold import is_held, is_held_as_diverged
from .._model.identity import holds_data, is_unresolved, may_follow_our_node, written_apart
from .._model.replies import Replication
from .._model.snapshot import NodeView, Snapshot
from .._model.wording import joined
from .access import node_check
from .next_commands import recover_command
from .node_state import SILENT, NodeState
from .saving import how_to_save

FIX_THE_DISK = "Fix the error that its log shows, such as a full disk or too little memory, and send it BGSAVE."
_NO_LINK = (
    "Read its log and the master's: most often masterauth or masteruser is wrong, or the connection to the master is "
    "blocked."
)

_REMEDIES = {
    Condition.CANNOT_SAVE: FIX_THE_DISK,
    Condition.BEHIND: (
        "Wait until it has caught up, or raise max_lag_bytes. If it makes no progress, look for a slow command, or"
        " a CLIENT PAUSE (CLIENT UNPAUSE ends it)."
    ),
    Condition.WAITING_FOR_SNAPSHOT: "Wait. If the master's save keeps failing, its log says why (memory, disk).",
    Condition.SYNCING: (
        "Wait. If the resync keeps restarting, raise client-output-buffer-limit for replicas and repl-backlog-size on"
        " the master."
    ),
    Condition.LOADING: "Wait until it has loaded its data.",
    Condition.CONNECTING: _NO_LINK,
    Condition.LINK_DOWN: _NO_LINK,
    Condition.CANNOT_LOG_IN: "Send it CONFIG SET masterauth (and masteruser) with the master's login, and {save}.",
    Condition.CANNOT_READ_FORMAT: "Give it the master's product and version.",
    Condition.FOLLOWS_ANOTHER: (
        "Sentinel normally repoints it after failover-timeout, which erases any writes that only it has. If you need"
        " none of those, you can send it REPLICAOF {master} and {save}."
    ),
    Condition.DEMOTED: (
        "If a switchover was interrupted, run redis_ha.sentinel.failover again to finish it. Otherwise run the"
        " playbook status, which prints the next step."
    ),
    Condition.FOREIGN: (
        "If its data matter, back them up now and stop it: Sentinel may make it resync from the master, which erases"
        " them. Then run the playbook status."
    ),
}


def node_remedy(snapshot: Snapshot, state: NodeState) -> str:
    """Return the remedy for a node in this state, or an empty string if nothing is wrong."""
    node = snapshot.node(state.address) or NodeView(state.address, error_code="unreachable")
    if state.condition in SILENT:
        return "" if state.in_sync else node_check(snapshot, node).remedy
    if is_held(node):
        return hold_remedy(snapshot)
    if state.condition == Condition.SECOND_MASTER:
        named = snapshot.node(snapshot.master_address)
        if named is None or not named.is_master:
            return (
                "Leave it running: it may be the only master. The playbook status says what to do about the Sentinels."
            )
        if has_own_writes(snapshot, node):
            return hold_before_demotion(snapshot, [node.address])
        return (
            f"Wait: Sentinel normally demotes {node.address} within about 20 s. That node shows no writes of its own"
            " so far; any that it takes until then are lost."
        )
    return _remedy_by_condition(snapshot, node, state.condition)


def _remedy_by_condition(snapshot: Snapshot, node: NodeView, condition: Condition) -> str:
    master = snapshot.master_address and snapshot.for_other_hosts(snapshot.master_address)
    remedy = _REMEDIES.get(condition, "").format(
        master=f"{master.host} {master.port}" if master else "HOST PORT", save=how_to_save(node)
    )
    followed = node.replication.master if node.replication else None
    if followed is None or not is_unresolved(snapshot, followed):
        return remedy
    identify = f"Say which server {followed.host} is, with address_map={followed.host}=IP_ADDRESS, and run again."
    if condition == Condition.FOLLOWS_ANOTHER:
        return f"{identify} If that server is not the master, the replica follows the wrong node. {remedy}"
    return identify if condition == Condition.FOREIGN and may_follow_our_node(snapshot, node) else remedy


def protected_mode_remedy(snapshot: Snapshot, address: Address) -> str:
    """Return the remedy if a node's protected mode locks out remote Sentinels, otherwise an empty string.

    We can tell if the node also refuses us, or if we run on its host and can read its settings.
    """
    node = snapshot.node(address)
    if node is None:
        return ""
    is_protected = node.setting("protected-mode") == "yes" and node.password_set is False
    is_remote = any(not snapshot.on_host(view.address, (address.host,)) for view in snapshot.monitoring_sentinels)
    if node.error_kind != ErrorKind.PROTECTED_MODE and not (is_protected and is_remote):
        return ""
    return (
        f"{address} is in protected mode: without a password it serves only its own host. Give all nodes a password "
        "(docs/guides/configuration.md). Or, if its network is trusted, send it CONFIG SET protected-mode no from "
        f"its own host, and {how_to_save(node)}."
    )


def hold_remedy(snapshot: Snapshot) -> str:
    """Return advice for nodes that ``recover`` has blocked from resyncing: the command that lets them replicate again.

    The command overwrites their data only if a recovery has already chosen another master, and that master is still up.
    """
    held, master = [node for node in snapshot.nodes if is_held(node)], snapshot.node(snapshot.master_address)
    if master is None or not master.is_master or master in held or not all(map(is_held_as_diverged, held)):
        return Remedy(
            "The recover module blocks a node's replication so that no resync overwrites its data. Do not lift that"
            " block by hand. To go on with the recovery, run:",
            recover_command(snapshot),
        )
    return Remedy(
        f"Copy what you need from {joined(node.address for node in held)}. Then, to overwrite that data and resume"
        " replication:",
        recover_command(snapshot, target=master.address, accept_loss=True),
    )


def hold_before_demotion(snapshot: Snapshot, masters: Sequence[Address], may_be_foreign: bool = False) -> str:
    """Return the remedy for a split brain: run ``recover`` before Sentinel demotes these extra masters.

    The demotion would discard the writes that only they have. ``may_be_foreign`` says that they might belong to another
    deployment, which ``recover`` must not touch, so the advice is then worded as a condition.
    """
    which = f"each of {joined(masters)}" if masters[1:] else masters[0]
    when = (
        f"If it is a node of {snapshot.master_name}"
        if may_be_foreign
        else "To protect those writes, and to see what each node has"
    )
    return Remedy(
        f"Sentinel normally makes {which} a replica within about 20 s, and then the writes that only it has are lost."
        f" {when}, run at once:",
        recover_command(snapshot),
    )


def has_own_writes(snapshot: Snapshot, second: NodeView) -> bool:
    """Return whether ``second``, an extra master in a split brain, may have writes that Sentinel's master lacks."""
    master = snapshot.node(snapshot.master_address)
    if second.replication is None:
        return True
    apart = written_apart(master.replication if master else None, second.replication)
    return bool(second.replication.attached or holds_data(second)) if apart is None else apart > 0


def full_resync_advice(master: Replication | None) -> str:
    """Name the possible causes of a full resync from a new master, with its backlog only if that has overflowed."""
    causes = (
        "Possible causes: the old master's offset ended ahead of the new master's, or a replica restarted or was far"
        " behind"
    )
    if master is not None and master.second_offset <= 0:
        # The new master does not continue the old master's history, so no backlog would have been large enough.
        return causes
    if master is not None and master.backlog_active and master.backlog_first_offset <= master.second_offset:
        return f"{causes}. The backlog still has everything since the promotion"
    return f"{causes}. If none applies, raise repl-backlog-size on every node: it should hold some seconds of writes"


def when_repointed(snapshot: Snapshot) -> str:
    """Say when Sentinel will repoint a replica that follows the wrong node (``+fix-slave-config``)."""
    timeout_ms = min(view.master.failover_timeout_ms for view in snapshot.monitoring_sentinels if view.master)
    return f"about {timeout_ms // 1000} s after the switchover (failover-timeout)"
