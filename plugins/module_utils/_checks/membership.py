# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks for servers that belong to another deployment, or are monitored under two names or addresses.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from .._model.address import Address
from .._model.command_line import Remedy
from .._model.finding import WARNING, Check, finding, ok, refusal
from .._model.identity import OtherName, duplicate_addresses, foreign_nodes, is_name, may_follow_our_node, other_names
from .._model.snapshot import NodeView, Snapshot, is_loopback
from .._model.wording import joined, with_verb
from .._state.next_commands import forget_command, how_to_repoint
from .._state.node_remedies import hold_before_demotion, node_remedy
from .._state.node_state import node_state
from .._state.saving import how_to_save
from .replica_difference import shown
from .spec import CheckSpec, Required


@CheckSpec(
    "other_names",
    "No server is monitored under [another name](../internals/design.md#a-master-with-several-names-is-not-moved), "
    "or by a Sentinel that the others do not know. If `CLIENT LIST` shows one, the check listens to hellos for up to "
    "2.5 s.",
    before=120,
    after=120,
    codes=("other_names",),
    required=Required.TO_MOVE,
    disturbed_by_failover=True,
).of_snapshot
def check_other_names(snapshot: Snapshot) -> list[Check]:
    """Check that no server is monitored under another master name, or by a Sentinel that the others do not know.

    Sentinel fails over each name independently. After a switchover under one name, the Sentinels of the other name see
    that their master has become a replica. They promote another node, and the writes made in between are lost.
    """
    names = other_names(snapshot)
    if not names:
        return [
            ok(
                f"no Sentinel was seen to monitor these servers under a name other than {snapshot.master_name}",
            )
        ]
    known = sorted({other.name for other in names if other.name not in ("", snapshot.master_name)})
    if known:
        removals = joined(f"SENTINEL REMOVE {name}" for name in known)
        remedy = (
            f"Point the applications that ask for {joined(known)} to {snapshot.master_name}, then send {removals} to"
            " these Sentinels, and run again. Otherwise a failover under one name can be undone under another some 30"
            " to 60 s later, and the writes in between are lost."
        )
        remedy = _finish_first(snapshot) + remedy
    else:
        remedy = (
            "If the master name could not be read, send these Sentinels SENTINEL MASTERS, or let the"
            " collection's user SUBSCRIBE to __sentinel__:hello on the nodes. Make sure that only the Sentinels"
            f" of {snapshot.master_name} watch the node, and that they know each other."
        )
    return [refusal("other_names", "; ".join(_describe_other_names(snapshot, names)), remedy)]


def _finish_first(snapshot: Snapshot) -> str:
    """Return advice for a server that Sentinel monitors under several master names, after only some have failed over.

    The advice is to run ``failover`` for each name that still points to the demoted master. Return an empty string if
    there is no such name.
    """
    behind = sorted(
        {
            entry.name
            for view in snapshot.reachable_sentinels
            for entry in view.masters
            # A name that was set up with a replica's address knows no replicas. Nothing is left to finish there.
            if entry.name != snapshot.master_name and entry.known_replicas and _follows_master(snapshot, entry.address)
        }
    )
    if not behind:
        return ""
    return (
        f"For {joined(behind)}, Sentinel reports a replica as the master. First run redis_ha.sentinel.failover at once"
        f" with {joined(f'master_name={name}' for name in behind)}: that run points the name to the current master,"
        " and moves nothing. "
    )


def _follows_master(snapshot: Snapshot, address: Address) -> bool:
    node = snapshot.node(address)
    return node is not None and node.role is not None and snapshot.same(node.role.master, snapshot.master_address)


def _describe_other_names(snapshot: Snapshot, names: Iterable[OtherName]) -> list[str]:
    details: dict[tuple[str, Address], list[str]] = {}
    for other in names:
        details.setdefault((other.name, other.server), []).append(other.sentinel)
    texts = []
    for (name, server), sentinels in details.items():
        if name == snapshot.master_name:
            what = f"as {name}, too, and the Sentinels that were asked do not know that Sentinel"
        else:
            what = f"as {name}" if name else "under a name that could not be read"
        texts.append(f"{server} is watched by Sentinel {joined(sorted(sentinels))} {what}")
    return texts


@CheckSpec(
    "foreign_nodes",
    "Every listed node in use follows a node of this deployment, or shares its replication id. Sentinel would make "
    "any other a replica, which empties it.",
    before=130,
    after=130,
    codes=("foreign_node",),
    required=Required.TO_MOVE,
    disturbed_by_failover=True,
).of_snapshot
def check_foreign_nodes(snapshot: Snapshot) -> list[Check]:
    foreign = foreign_nodes(snapshot)
    if not foreign:
        return [ok("no listed node was seen to belong to another deployment")]
    # A switchover would overwrite these nodes, so it still has to wait until they are identified.
    unknown = [node_state(snapshot, node.address) for node in foreign if may_follow_our_node(snapshot, node)]
    checks = [
        refusal("foreign_node", f"{state.address} {state.cause}", node_remedy(snapshot, state)) for state in unknown
    ]
    certain = [node for node in foreign if not may_follow_our_node(snapshot, node)]
    return (_report_foreign(snapshot, certain) if certain else []) + checks


def _report_foreign(snapshot: Snapshot, foreign: Sequence[NodeView]) -> list[Check]:
    # An old master that starts from an append-only file or an old snapshot has a history that no other node knows.
    if all(node.is_master and node.was_never_followed for node in foreign):
        return [_may_have_returned(snapshot, [node.address for node in foreign])]
    master = snapshot.node(snapshot.master_address)
    ours = f", replication id {master.replication.replid[:8]}..." if master and master.replication else ""
    return [
        refusal(
            "foreign_node",
            f"the Sentinels list nodes under {snapshot.master_name} (master {snapshot.master_address}{ours}) that "
            f"seem to belong to another deployment: {'; '.join(map(_describe_foreign, foreign))}",
            "If the data of such a node matter, act now: Sentinel makes it a replica of this deployment's master,"
            " which empties it. That takes 10 to 20 s if the node is a master, and failover-timeout if it is a"
            f" replica. If it is a master, {_how_to_forget_master(snapshot)} If it is a replica, run the module"
            f" redis_ha.sentinel.forget with master_name={snapshot.master_name} and the node in servers."
            " If the node belongs to this deployment and was away too long to be recognised, save what only it has,"
            " empty it, and start it as a replica.",
        )
    ]


def _describe_foreign(node: NodeView) -> str:
    replication = node.replication
    if replication is None:
        return (
            f"{node.address} cannot be queried ({node.error}), and Sentinel last saw it follow a master outside this"
            " deployment"
        )
    part = f"follows {replication.master}" if replication.master else "is an independent master"
    return f"{node.address} {part}, with a different replication id ({replication.replid[:8]}...)"


def _how_to_forget_master(snapshot: Snapshot) -> str:
    return (
        "check that no failover is going on and that all your replicas are attached, and send SENTINEL RESET"
        f" {snapshot.master_name} to every Sentinel at once (redis_ha.sentinel.forget is too slow for a master)."
    )


def _may_have_returned(snapshot: Snapshot, masters: Sequence[Address]) -> Check:
    return refusal(
        "foreign_node",
        f"{with_verb(masters, 'has', 'have')} the role master beside the master {snapshot.master_address}:"
        f" {'it' if len(masters) == 1 else 'each'} may have restarted from its own files, or may belong to another"
        " deployment",
        Remedy(
            hold_before_demotion(snapshot, masters, may_be_foreign=True),
            f"Only if it belongs to another deployment, {_how_to_forget_master(snapshot)}",
        ),
    )


@CheckSpec(
    "one_address",
    "No Sentinel lists the same server under several addresses. A warning if one monitors the master at a loopback "
    "address, while other servers use its real one.",
    before=140,
    after=140,
    codes=("one_address",),
    warns_in_move=True,
    required=Required.TO_MOVE,
    disturbed_by_failover=True,
).of_snapshot
def check_duplicate_addresses(snapshot: Snapshot) -> list[Check]:
    found = duplicate_addresses(snapshot)
    if not found:
        return _warn_of_loopback(snapshot) or [ok("no server was seen to be listed under several addresses")]
    details = dict.fromkeys(
        f"{joined(duplicate.addresses)} are one server, but Sentinel lists it several times"
        + (
            ", by IPv4 and by IPv6"
            if len({":" in address.host for address in duplicate.addresses if not is_name(address)}) > 1
            else ""
        )
        for duplicate in found
    )
    steps = dict.fromkeys(
        _how_to_keep(snapshot, _address_to_keep(snapshot, duplicate.addresses)) for duplicate in found
    )
    remedy = Remedy(*steps, "Then make the Sentinels forget the other address:", forget_command(snapshot))
    return [refusal("one_address", "; ".join(details), remedy)]


def _how_to_keep(snapshot: Snapshot, address: Address) -> str:
    """Explain how to keep a server from being listed at any other address again."""
    node = snapshot.node(address)
    has_one_port = all(row.address.port == address.port for _view, row in snapshot.rows(address))
    if node is None or node.setting("replica-announce-ip") != address.host or not has_one_port:
        return announce_remedy(snapshot, address)
    if node.setting("dual-channel-replication-enabled") == "yes" and node.version < (9, 1, 0):
        return (
            f"{address} announces its address, but older releases of Valkey omit that on the second channel of a full"
            f" resync. Upgrade it, or send it CONFIG SET dual-channel-replication-enabled no, and {how_to_save(node)}."
        )
    return f"{address} is set to announce that address already. Send it CLIENT KILL TYPE master, so that it does."


def _warn_of_loopback(snapshot: Snapshot) -> list[Check]:
    return [
        finding(
            WARNING,
            f"Sentinel {view.address}: it monitors {real} as {view.current}, which other hosts take for themselves. It"
            " can misdirect clients and replicas, and after a failover it lists that node twice",
            f"To correct that Sentinel, {how_to_repoint(snapshot.master_name, real)}.",
        )
        for view in snapshot.monitoring_sentinels
        if view.current and (real := snapshot.address_to_send(view.current)) != view.current
    ]


def _address_to_keep(snapshot: Snapshot, addresses: Sequence[Address]) -> Address:
    """Return the address to keep for a server that Sentinel lists under several ``addresses``.

    A loopback address comes last. Otherwise, in order of preference: the address that Sentinel reports as the master,
    the server's ``replica-announce-ip``, a host name, the master's IP version, and an address that is not in the
    master's ``INFO replication``. Sentinel knew that one first: it is where an old master was monitored, and so what its failback names.
    """
    node, master = snapshot.node(addresses[0]), snapshot.node(snapshot.master_address)
    configured = node.setting("replica-announce-ip") if node else ""
    in_use = {line.address for line in master.replication.attached} if master and master.replication else set()
    is_ipv6 = snapshot.master_address is not None and ":" in snapshot.identity(snapshot.master_address).host
    return max(
        sorted([address for address in addresses if not is_loopback(address.host)] or addresses),
        key=lambda address: (
            address == snapshot.master_address,
            address.host == configured,
            is_name(address),
            (":" in address.host) == is_ipv6,
            address not in in_use,
        ),
    )


def announce_remedy(snapshot: Snapshot, address: Address) -> str:
    """Explain how to make a node announce this address. A replica announces itself only when it connects."""
    commands = f"CONFIG SET replica-announce-ip {shown(snapshot.for_other_hosts(address).host)}"
    if any(row.address.port != address.port for _view, row in snapshot.rows(address)):
        commands += f", CONFIG SET replica-announce-port {address.port}"
    remedy = f"On {address}: {commands}, and {how_to_save(snapshot.node(address) or NodeView(address))}."
    if snapshot.same(address, snapshot.master_address):
        return remedy
    return f"{remedy} This takes effect only when it reconnects to the master, so also send it CLIENT KILL TYPE master."
