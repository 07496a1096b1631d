# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Explains why a server cannot be queried, and what to do about it.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import replace

from .._model.address import Address
from .._model.errors import ErrorKind
from .._model.finding import CRITICAL, Check, finding
from .._model.hints import (
    CHECK_ADDRESS,
    CORRECT_PASSWORD,
    DELEGATE,
    DROP_PASSWORD,
    FOR_A_DRAIN,
    GIVE_PASSWORD,
    LOGIN_NAMES,
    NAME_A_SENTINEL,
)
from .._model.identity import is_name
from .._model.snapshot import NodeView, SentinelView, Snapshot
from .._model.wording import NODE, SENTINEL, joined
from .node_state import heard_by, is_loading, is_unlinked_since_start

LOAD_CERTIFICATE = (
    "To load the renewed file, send each node CONFIG SET tls-cert-file PATH, even if the "
    "path is the same, and restart the Sentinels one at a time."
)

_NODE_PORT = 6379
REACH_IT = "Check its bind and firewall. Behind NAT, set address_map."
_CLIENT_CERTIFICATE = "Unless the servers have tls-auth-clients no, also set client_cert_file and client_key_file."

_REMEDIES_BY_KIND = {
    **dict.fromkeys((ErrorKind.NO_CONTACT, ErrorKind.NO_ROUTE), "Look for a firewall, or a host that is off."),
    ErrorKind.BUSY: (
        "It is running a long script. Wait until that ends, or send it SCRIPT KILL or FUNCTION KILL, as its answer says."
        " A script that has written cannot be killed."
    ),
    ErrorKind.PASSWORD_MISSING: GIVE_PASSWORD,
    ErrorKind.PASSWORD_UNEXPECTED: DROP_PASSWORD,
    ErrorKind.CERTIFICATE_UNKNOWN_CA: f"Set ca_certs to the file of the servers' CA. {_CLIENT_CERTIFICATE}",
    ErrorKind.DEFAULT_ADDRESS: NAME_A_SENTINEL,
    ErrorKind.NOT_A_SENTINEL: "Correct the port in sentinels: Sentinels usually use 26379.",
    ErrorKind.OTHER_SERVICE: "Another service seems to answer there: check the host, the port and address_map.",
    ErrorKind.PROTECTED_MODE: (
        "If its network is trusted, set protected-mode no on it. Or give it a password (requirepass), and set {option}."
    ),
    ErrorKind.CERTIFICATE_NONCONFORMING: (
        "Reissue the certificate with the named extension. A CA needs basicConstraints=critical,CA:TRUE and "
        "keyUsage=critical,keyCertSign (openssl req -x509 -addext ...). If the CA keeps its key and subject, only the "
        "file in ca_certs has to change. Or run the module with Python 3.12 or older."
    ),
    ErrorKind.CERTIFICATE_EXPIRED: (
        f"Renew the server's certificate, or that of its CA. {LOAD_CERTIFICATE} If no certificate has expired, "
        "correct the clock of the host that runs the module."
    ),
    ErrorKind.CERTIFICATE_WRONG_HOST: "If the servers share a certificate that does not name them, set "
    "tls_check_hostname=false: the CA is still checked. Otherwise add this host to the certificate, or use address_map "
    "to connect by a name that the certificate has.",
    ErrorKind.CERTIFICATE_NOT_YET_VALID: (
        "Correct the clock of the host that runs the module, or wait until the certificate is valid."
    ),
}

_REMEDIES_BY_CODE = {
    "auth": CORRECT_PASSWORD,
    "tls": "Set client_cert_file and client_key_file to a valid certificate from the servers' CA, and check ca_certs.",
    "not_permitted": "Give the collection's user the permissions of docs/reference/permissions.md.",
    "clients": (
        "Close unneeded connections: a run opens up to {connections} at a time to each node. Or raise maxclients in the"
        " server's configuration file. To apply that to a data node, send CONFIG SET maxclients over a connection"
        " that is already open, because new ones are refused. A Sentinel needs a restart instead."
    ),
    "unreachable": "Check that it is running, and its bind and firewall.",
}

MAY_NEED_TLS = "it may accept only TLS"
"""Part of the error of a server that closes a plain-text connection without an answer."""
MAY_LACK_TLS = "it does not use TLS"
"""Part of the error of a server that does not answer a handshake, or answers in plain text."""

STALLED_SENTINEL = (
    "A Sentinel that accepts connections and does not answer is probably stalled, not down. With resolve-hostnames it"
    " waits for every DNS look-up: on its host, check that the names of all servers resolve at once, also those of"
    " dead ones (getent hosts NAME), or put them into /etc/hosts. Otherwise look for a stopped process, a slow disk"
    " or an overloaded host."
)
_STALLED_NODE = (
    "A node that accepts connections and does not answer is probably stalled, not down. Look for a slow command,"
    " CLIENT PAUSE, a stopped process, an overloaded host, or a DNS look-up of its master's name that times out."
)

DEAD_MASTER = (
    "If it is dead, do not start it yet: the replicas could resync from it, and lose any write that it had not saved."
    " Sentinel normally replaces a dead master some seconds after down-after-milliseconds. If no failover follows,"
    " docs/runbooks/master-down.md says what to do."
)
"""The remedy for an unreachable master. If started, that node would return as a master with old data or none."""

FORGET = "run redis_ha.sentinel.forget with -e forget_servers=HOST:PORT"
"""How to let the Sentinels forget a server that is gone for good. The module refuses whenever a reset would do harm."""

_ONE_LOGIN = f"If passwords differ, make a run for each master, with master_name {FOR_A_DRAIN}."
ANNOUNCE_SENTINEL = (
    "If a Sentinel is listed at an address where it does not listen, set sentinel announce-ip or bind-source-addr in"
    " its file, and restart it."
)
_END_SCRIPT = (
    "It is stuck in a script, and {master} has replaced it. Send it SCRIPT KILL, or FUNCTION KILL if its answer says so."
    " If that answers UNKILLABLE, add `replicaof {master.host} {master.port}` to its configuration, send it SHUTDOWN"
    " NOSAVE, and start it as a replica. Writes that only it has are lost either way. Check the address first:"
    " never send that command to the new master."
)
_OR_FORGET_IT = f"If it is gone for good, let the Sentinels forget it: {FORGET}."
_MAY_BE_NEWER = (
    "Do not start it yet: it may have newer data than the master, which shows no replication link since its own start."
    " A resync would erase that data, so first block the stopped node's replication, as docs/runbooks/master-down.md"
    " shows."
)

FORGET_REPLACED = (
    "Let the Sentinels forget the old run ids of replaced Sentinels: run redis_ha.sentinel.forget, without servers."
)
"""The remedy for a Sentinel's old run id, which has no address that the user could pass to ``forget``."""

CONNECTIONS_TO_A_NODE = 3
"""A run needs one connection for its commands, one for its lock, and one to try a login."""


def access_check(server: NodeView | SentinelView) -> Check:
    """Turn the connection error of a node or Sentinel into a critical finding with the matching remedy."""
    kind, noun = ("sentinel", SENTINEL) if isinstance(server, SentinelView) else ("node", NODE)
    code = server.error_code if server.error_code in _REMEDIES_BY_CODE else "unreachable"
    remedy = _remedy(server, code).format(**LOGIN_NAMES[noun], connections=CONNECTIONS_TO_A_NODE)
    if noun == SENTINEL and server.address.port == _NODE_PORT and (code == "auth" or may_need_tls(server)):
        remedy = f"{_NODE_PORT} is usually a node's port: try 26379 in sentinels. If it is a Sentinel: {remedy}"
    return Check(f"{kind}_{code}", CRITICAL, f"{noun} {server.address}: {server.error}", remedy).about(server.address)


def _remedy(server: NodeView | SentinelView, code: str) -> str:
    if may_need_tls(server):
        return f"Set tls=true and ca_certs. {_CLIENT_CERTIFICATE}"
    if MAY_LACK_TLS in (server.error or ""):
        return "Use its TLS port, or turn off tls or sentinel_tls. If this is its TLS port, it may be stalled."
    if server.error_kind == ErrorKind.NO_REPLY:
        return STALLED_SENTINEL if isinstance(server, SentinelView) else _STALLED_NODE
    if isinstance(server, SentinelView) and code == "unreachable":
        if server.error_kind == ErrorKind.REFUSED:
            return f"{CHECK_ADDRESS} If they are right, check that it is running, and its bind."
        if server.error_kind in (ErrorKind.NO_CONTACT, ErrorKind.NO_ROUTE, ErrorKind.OTHER):
            return f"{CHECK_ADDRESS} Then check its host and firewall, or run from a host in its network {DELEGATE}."
    return _REMEDIES_BY_KIND.get(server.error_kind, _REMEDIES_BY_CODE[code])


def may_need_tls(server: NodeView | SentinelView) -> bool:
    """Return whether a server has closed a plain-text connection, as one that accepts only TLS does."""
    return MAY_NEED_TLS in (server.error or "")


def may_be_master(snapshot: Snapshot, address: Address) -> bool:
    """Return whether the Sentinels report this address as the master, or do not agree on any master."""
    return snapshot.master_address is None or snapshot.same(address, snapshot.master_address)


def successor_of_busy(snapshot: Snapshot, node: NodeView) -> Address | None:
    """Return the working master that has replaced a node which is still busy with a script, or else ``None``."""
    master = snapshot.node(snapshot.master_address)
    if node.error_kind != ErrorKind.BUSY or master is None or not master.is_master or is_loading(master):
        return None
    # A replica of that master may only be running one of its scripts, which has ended there.
    has_followed = any(snapshot.same(row.master, master.address) for _view, row in snapshot.rows(node.address))
    return None if has_followed else snapshot.master_address


def node_check(snapshot: Snapshot, node: NodeView) -> Check:
    """Return the critical finding for a node that could not be queried, with a remedy that suits its role.

    A dead replica can usually just be started. A dead master would return with old data, and its replicas would resync
    from it and lose the newer writes.
    """
    check = access_check(node)
    if master := successor_of_busy(snapshot, node):
        return replace(check, remedy=_END_SCRIPT.format(master=snapshot.for_other_hosts(master)))
    if check.name == "node_auth" and node.error_kind == ErrorKind.OTHER and len(snapshot.master_hosts) > 1:
        return replace(check, remedy=f"{check.remedy} {_ONE_LOGIN}")
    is_running_with_tls = may_need_tls(node) and heard_by(snapshot, node.address)
    has_answered = node.error_kind in (ErrorKind.PROTECTED_MODE, ErrorKind.BUSY)
    if check.name != "node_unreachable" or has_answered or is_running_with_tls:
        return check
    if may_be_master(snapshot, node.address):
        return replace(
            check, remedy=f"{check.remedy if node.error_kind == ErrorKind.NO_REPLY else REACH_IT} {DEAD_MASTER}"
        )
    if node.error_kind in (ErrorKind.OTHER_SERVICE, ErrorKind.NO_REPLY):
        return check
    if not heard_by(snapshot, node.address):
        return replace(check, remedy=_how_to_start(snapshot, node))
    is_reached_by_sentinel = any(not row.down for _view, row in snapshot.rows(node.address))
    return replace(check, remedy=REACH_IT if is_reached_by_sentinel else "It is running. Check its bind and firewall.")


def _how_to_start(snapshot: Snapshot, node: NodeView) -> str:
    """Say how to start a dead node that the Sentinels list as a replica.

    It may be a master that they have replaced. Its configuration then still says that it is a master.
    """
    address, master = snapshot.master_address, snapshot.node(snapshot.master_address)
    if master is not None and is_unlinked_since_start(master):
        return _MAY_BE_NEWER
    if address is None or any(snapshot.same(row.master, address) for _view, row in snapshot.rows(node.address)):
        return f"Start it. {_OR_FORGET_IT}"
    address = snapshot.for_other_hosts(address)
    return (
        "To keep writes that only it has, see docs/runbooks/master-down.md first. "
        f"Add `replicaof {address.host} {address.port}` to its configuration, and only then start it: otherwise it may "
        f"start as a second master. {_OR_FORGET_IT}"
    )


def is_outside_network(snapshot: Snapshot) -> bool:
    """Return whether this host is outside the network in which the Sentinels reach the nodes.

    That shows in two ways: it cannot resolve the name of the running master, or it cannot connect to any node.
    """
    master = snapshot.node(snapshot.master_address)
    if master is None or master.error_code != "unreachable" or not heard_by(snapshot, master.address):
        return False
    if may_need_tls(master):
        return False
    if is_name(snapshot.identity(master.address)):
        return True
    has_connected = (ErrorKind.NO_REPLY, ErrorKind.PROTECTED_MODE, ErrorKind.OTHER_SERVICE)
    if any(node.error_code != "unreachable" or node.error_kind in has_connected for node in snapshot.nodes):
        return False
    return any(heard_by(snapshot, node.address) for node in snapshot.nodes if node is not master)


def outside_network_check(snapshot: Snapshot) -> Check:
    """Report all servers that only this host cannot reach, with an ``address_map`` for the user to complete."""
    nodes = [node for node in snapshot.nodes if node.error_code == "unreachable" and heard_by(snapshot, node.address)]
    peers = (
        snapshot.listed(sentinel)
        for sentinel in snapshot.sentinels
        if sentinel.error_code == "unreachable" and not sentinel.replaced
    )
    keys = [*(str(node.address) for node in nodes), *map(str, filter(None, peers))]
    given = snapshot.connection.get("address_map", "").split(",")
    kept = [entry for entry in given if entry and entry.partition("=")[0] not in keys]
    entries = ",".join([*kept, *(f"{key}=HOST:PORT" for key in keys)])
    noun = "nodes" if len(nodes) > 1 else "node"
    return finding(
        CRITICAL,
        f"Sentinel reaches the {noun} {joined(node.address for node in nodes)},"
        f" but this host does not ({nodes[0].error})",
        f"Run from a host in their network {DELEGATE}. Or publish each server's port, and fill in where this host"
        f" reaches it: address_map={entries}",
    )
