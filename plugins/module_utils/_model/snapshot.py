# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A snapshot: what each Sentinel and each node said, at about one moment.

Pure. ``identity.py`` finds out who is who in a snapshot. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from functools import cached_property, wraps
from typing import Callable, NamedTuple, TypeVar

from .address import Address
from .errors import ErrorKind
from .profile import Profile
from .replies import Hello, MasterEntry, PeerEntry, ReplicaEntry, Replication, Role
from .versions import is_older, version_text

Found = TypeVar("Found")


class Expiry(NamedTuple):
    """When a certificate ends, in words that sort by time, and how many seconds that was ahead when the server was asked."""

    at: str
    left_s: float


@dataclass(frozen=True)
class SentinelView:
    """What one Sentinel says about one master; ``error`` says why if it could not be asked.

    ``run_id`` stays the same after a restart; Redis 6.0 does not report it. ``process_id`` changes at each start; every version reports it.
    ``masters`` holds all masters that the Sentinel monitors, this one included, if it monitors several. A snapshot keeps
    only those on its own servers. ``refused_voter`` is the user of the Sentinels if this one is shown to refuse its requests for votes, empty if
    it is shown to permit them, and ``None`` otherwise. ``sentinel_user`` is the user as which it is to log in to the others; empty if that is not
    known. ``certificate`` is the one that it serves. ``known_names`` are the masters that it monitors, if it knows none of those that it was asked about.
    ``answered_ms`` is when it answered, by this process's monotonic clock.
    """

    address: Address
    error: str = ""
    error_code: str = ""
    error_kind: ErrorKind = ErrorKind.OTHER
    version: tuple[int, int, int] = (0, 0, 0)
    run_id: str = ""
    process_id: str = ""
    tilt: bool = False
    tilt_total: int = -1
    master: MasterEntry | None = None
    current: Address | None = None
    replicas: tuple[ReplicaEntry, ...] = ()
    peers: tuple[PeerEntry, ...] = ()
    quorum_ok: bool = False
    quorum_detail: str = ""
    failover_refused: str = ""
    hello_refused: str = ""
    coordinated: bool = False
    masters: tuple[MasterEntry, ...] = ()
    known_names: tuple[str, ...] = ()
    refused_voter: str | None = None
    sentinel_user: str = ""
    answered_ms: int = field(default=0, compare=False)
    certificate: Expiry | None = field(default=None, compare=False)

    @property
    def reachable(self) -> bool:
        return not self.error

    @property
    def replaced(self) -> bool:
        """Whether another run id has taken its address. Before 7.0 the other Sentinels then list it with port 0 (``+sentinel-invalid-addr``)."""
        return self.address.port == 0

    def replica(self, same: Iterable[Address]) -> ReplicaEntry | None:
        """The row of the replica that has one of these addresses."""
        wanted = set(same)
        return next((entry for entry in self.replicas if entry.address in wanted), None)


@dataclass(frozen=True)
class NodeView:
    """What one data node says of itself; ``error`` says why if it could not be asked.

    ``watchers`` counts the subscriptions of each Sentinel on this node, by the first eight digits of its run id. A Sentinel has one for each
    name under which it monitors the node. ``None`` means that the node does not report it. A node of another deployment is asked only for INFO and
    ROLE; its other fields keep their defaults. ``profile`` is asked for only before a move. ``clock_offset_ms`` has the least and the
    greatest amount by which its clock can be ahead of this process's monotonic one; ``None`` before Redis 6.2, whose INFO lacks the time.
    ``certificate`` is the one that it serves. ``included`` has, for ``user`` and ``loadmodule``, the included files with such lines, as far as they
    can be read. ``answered_ms`` is when it answered INFO, by this process's monotonic clock.
    """

    address: Address
    error: str = ""
    error_code: str = ""
    error_kind: ErrorKind = ErrorKind.OTHER
    product: str = ""
    version: tuple[int, int, int] = (0, 0, 0)
    compatible_version: tuple[int, int, int] = (0, 0, 0)
    run_id: str = ""
    role: Role | None = None
    replication: Replication | None = None
    info: Mapping[str, str] = field(default_factory=dict)
    config: Mapping[str, str] = field(default_factory=dict)
    master_auth_set: bool | None = None
    password_set: bool | None = None
    modules: tuple[str, ...] | None = None
    refused: Mapping[str, str] = field(default_factory=dict)
    write_pause: bool = False
    watchers: Mapping[str, int] | None = None
    profile: Profile | None = None
    answered_ms: int = field(default=0, compare=False)
    clock_offset_ms: tuple[int, int] | None = field(default=None, compare=False)
    certificate: Expiry | None = field(default=None, compare=False)
    included: Mapping[str, tuple[str, ...]] = field(default_factory=dict)

    @property
    def reachable(self) -> bool:
        return not self.error

    @property
    def is_master(self) -> bool:
        return self.role is not None and self.role.is_master

    @property
    def pause_may_crash(self) -> bool:
        """Whether it has run ``VADD``. With ``CAS`` that command writes when a thread has ended, and Redis 8 aborts if writes are paused by then."""
        return self.profile is not None and "vadd" in self.profile.commands

    @property
    def may_be_paused(self) -> bool:
        """Whether a pause of writes is the fence for this node."""
        return self.write_pause and not self.pause_may_crash

    def setting(self, name: str) -> str:
        """A setting of its profile; empty if it is not known."""
        return (self.profile.settings or {}).get(name, "") if self.profile else ""

    @property
    def uptime_s(self) -> int | None:
        """For how many seconds its process has run; ``None`` if it does not report it."""
        value = self.info.get("uptime_in_seconds", "")
        return int(value) if value.isdigit() else None

    @property
    def availability_zone(self) -> str:
        """The setting ``availability-zone``, which only Valkey has; empty if there is none."""
        return self.info.get("availability_zone", "")

    @property
    def sync_counters(self) -> tuple[int, int]:
        """Full and partial resynchronizations that this node has served since it started."""
        return int(self.info.get("sync_full", 0)), int(self.info.get("sync_partial_ok", 0))

    @property
    def was_never_followed(self) -> bool:
        """Whether it has served no replica since it started. Then no run has demoted this process: it has restarted, perhaps without its last writes."""
        return self.sync_counters == (0, 0)

    @property
    def kills_many_ids(self) -> bool:
        """Whether one ``CLIENT KILL ID`` takes many ids."""
        return self.product == "valkey" and self.version >= (8, 1, 0)

    @property
    def dotted_version(self) -> str:
        return ".".join(map(str, self.version))

    @property
    def program(self) -> str:
        """Product and version, for example ``Redis 7.0.15``."""
        return f"{self.product.capitalize()} {self.dotted_version}"

    def same_series(self, other: NodeView) -> bool:
        """Whether both run the same version, apart from the patch level. The patch level does not change what nodes send each other."""
        return not (is_older(self, other) or is_older(other, self))

    def older_than(self, other: NodeView) -> bool:
        """Whether ``other`` runs a newer version, and so may send what this node does not understand."""
        return is_older(self, other)

    def number(self, name: str) -> int | None:
        """A setting as a number; ``None`` if it could not be read."""
        value = self.config.get(name, "")
        return int(value) if value.lstrip("-").isdigit() else None


@dataclass(frozen=True)
class Host:
    """A host: its IP address as seen from here, and the host as Sentinel spells it."""

    address: str
    spelled: str


@dataclass(frozen=True)
class Snapshot:
    """What all Sentinels and nodes say about one master, at about one moment.

    ``identities`` maps every address and name that was seen to the one resolved address of that server. ``hellos`` holds what Sentinels were
    heard to say on a node. The module listens only on nodes whose connections do not fit what the Sentinels tell. ``master_hosts`` maps
    the name of every master that the Sentinels monitor to its host. It is filled if the Sentinels were asked for their other masters. ``stuck`` has
    the replicas that did not keep up while the module waited for them, each with what was seen. ``unlisted_sentinels`` has the addresses in the option
    ``sentinels`` that do not answer and that no Sentinel lists. They count for nothing. ``connection`` has the options with which the
    servers were reached, for the commands that remedies print. The value of a secret is empty. ``hosts`` has every IP address of each
    host that the caller has named, and ``ip_addresses`` those of each server whose name has several.
    """

    master_name: str
    sentinels: tuple[SentinelView, ...]
    nodes: tuple[NodeView, ...]
    identities: Mapping[Address, Address] = field(default_factory=dict)
    hosts: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    hellos: Mapping[Address, tuple[Hello, ...]] = field(default_factory=dict)
    master_hosts: Mapping[str, Host] = field(default_factory=dict)
    stuck: Mapping[Address, str] = field(default_factory=dict)
    unlisted_sentinels: tuple[SentinelView, ...] = ()
    connection: Mapping[str, str] = field(default_factory=dict)
    ip_addresses: Mapping[Address, tuple[str, ...]] = field(default_factory=dict)

    def identity(self, address: Address) -> Address:
        return self.identities.get(address, address)

    def same(self, one: Address | None, other: Address | None) -> bool:
        return one is not None and other is not None and self.identity(one) == self.identity(other)

    def aliases(self, address: Address) -> set[Address]:
        """Every address at which this server was seen."""
        identity = self.identity(address)
        return {address, identity, *self._aliases.get(identity, ())}

    @cached_property
    def _aliases(self) -> dict[Address, list[Address]]:
        found: dict[Address, list[Address]] = {}
        for name, identity in self.identities.items():
            found.setdefault(identity, []).append(name)
        return found

    def rows(self, address: Address) -> list[tuple[SentinelView, ReplicaEntry]]:
        """The rows of a replica in the tables of the Sentinels that know this master, each with its Sentinel."""
        return self._rows.get(self.identity(address), [])

    @cached_property
    def _rows(self) -> dict[Address, list[tuple[SentinelView, ReplicaEntry]]]:
        found: dict[Address, list[tuple[SentinelView, ReplicaEntry]]] = {}
        for view in self.monitoring_sentinels:
            for entry in view.replicas:
                found.setdefault(self.identity(entry.address), []).append((view, entry))
        return found

    def on_host(self, address: Address, hosts: Iterable[str]) -> bool:
        """Whether a server is on one of these hosts, each given by name or by IP address.

        A host may have two networks. Then the address at which its Sentinel was asked stands for the host, too.
        """
        own = {address.host.lower(), self.identity(address).host, *self.ip_addresses.get(address, ())}
        spellings = {spelling for host in hosts for spelling in (host.lower(), *self.hosts.get(host, (host,)))}
        return bool(own & spellings) or any(asked in spellings and listed in own for asked, listed in self._networks)

    @cached_property
    def _networks(self) -> frozenset[tuple[str, str]]:
        """For each Sentinel the host at which it was asked, and the host at which the other Sentinels know it."""
        return frozenset(
            (self.identity(view.address).host, self.identity(listed).host)
            for view in self.sentinels
            if (listed := self.listed(view)) is not None and not is_loopback(self.identity(view.address).host)
        )

    def listed(self, view: SentinelView) -> Address | None:
        """The address at which other Sentinels know this one; ``None`` if none of them does."""
        rows = [entry for other in self.sentinels for entry in other.peers]
        by_run_id = (entry.address for entry in rows if view.run_id and entry.run_id == view.run_id)
        same = (entry.address for entry in rows if self.same(entry.address, view.address))
        return next(by_run_id, None) or next(same, None)

    @property
    def servers(self) -> tuple[Address, ...]:
        """The nodes and Sentinels of this master whose hosts are known.

        The address at which a Sentinel was asked does not show its host if it is on the loopback interface and the nodes are elsewhere, or if the
        other Sentinels know it at another one that cannot be matched. Then the Sentinel is left out.
        """
        nodes = [node.address for node in self.nodes]
        nodes += [entry.address for view in self.monitoring_sentinels for entry in view.replicas]
        all_here = any(is_loopback(self.identity(address).host) for address in nodes)
        alone = len(self.sentinels) == 1
        sentinels = [
            view.address
            for view in self.sentinels
            if all_here or (not is_loopback(self.identity(view.address).host) and (alone or self.listed(view)))
        ]
        return tuple(dict.fromkeys([*sentinels, *nodes]))

    @property
    def present_sentinels(self) -> tuple[SentinelView, ...]:
        """The Sentinels that may be running. One that was replaced still counts for the majority, but can do nothing and will not come back."""
        return tuple(view for view in self.sentinels if not view.replaced)

    @property
    def reachable_sentinels(self) -> tuple[SentinelView, ...]:
        return tuple(view for view in self.sentinels if view.reachable)

    @property
    def monitoring_sentinels(self) -> tuple[SentinelView, ...]:
        """The Sentinels that answer and know this master."""
        return tuple(view for view in self.sentinels if view.master is not None)

    @cached_property
    def master_address(self) -> Address | None:
        """The address that every Sentinel reports, spelled as the first of them spells it; ``None`` if they disagree."""
        named = [view.current for view in self.monitoring_sentinels if view.current is not None]
        return named[0] if named and all(self.same(named[0], other) for other in named[1:]) else None

    @property
    def server_versions(self) -> dict[str, str]:
        """Product and version of each node that answers, by its address."""
        return {
            str(node.address): version_text(node.product, node.dotted_version) for node in self.nodes if node.reachable
        }

    @property
    def master_is_down(self) -> bool:
        """Whether every Sentinel says that the master is down by quorum (``o_down``)."""
        return all(view.master is not None and view.master.objectively_down for view in self.monitoring_sentinels)

    def node(self, address: Address | None) -> NodeView | None:
        return None if address is None else self._nodes.get(self.identity(address))

    @cached_property
    def _nodes(self) -> dict[Address, NodeView]:
        return {self.identity(node.address): node for node in reversed(self.nodes)}

    @property
    def down_after_ms(self) -> int:
        """The smallest ``down-after-milliseconds`` of all Sentinels. A write pause must stay well below it."""
        return min(view.master.down_after_ms for view in self.monitoring_sentinels if view.master)

    @property
    def link_down_limit_ms(self) -> int:
        """For how long the link of a replica may have been down if any of the Sentinels is to choose the replica."""
        return max(view.master.link_down_limit_ms for view in self.monitoring_sentinels if view.master)


def once_per_snapshot(find: Callable[[Snapshot], Found]) -> Callable[[Snapshot], Found]:
    """Keep what a function finds with its snapshot, which never changes. Asked anew for each replica, it would take quadratic time."""
    key = f"{find.__module__}.{find.__name__}"

    @wraps(find)
    def kept(snapshot: Snapshot) -> Found:
        if key not in vars(snapshot):
            vars(snapshot)[key] = find(snapshot)
        found: Found = vars(snapshot)[key]
        return found

    return kept


def runs_older_version(snapshot: Snapshot, node: Address | None, other: Address | None) -> bool:
    """Whether a node runs an older version than another one. Redis 6.0 does not know ``SET ... PXAT``, which 7.0 sends to its replicas for ``SET ... EX``."""
    one, two = snapshot.node(node), snapshot.node(other)
    return one is not None and two is not None and one.reachable and two.reachable and one.older_than(two)


def is_loopback(host: str) -> bool:
    """Whether a host is the one that asks, by its name or by an address of the loopback interface."""
    return host.startswith("127.") or host in ("::1", "localhost")


def lag_bytes(snapshot: Snapshot, replication: Replication) -> int | None:
    """How many bytes a replica was behind the master; ``None`` for a master, or if the two offsets cannot be compared."""
    master = snapshot.node(snapshot.master_address)
    if replication.is_master or master is None or master.replication is None:
        return None
    if master.replication.replid != replication.replid:
        return None
    return max(0, master.replication.offset - replication.applied_offset)
