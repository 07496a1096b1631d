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
from .info_cache import CachedInfo, InfoCache
from .profile import Profile
from .replies import Hello, MasterEntry, PeerEntry, ReplicaEntry, Replication, Role
from .versions import can_copy, is_older, version_text

Found = TypeVar("Found")


class Expiry(NamedTuple):
    """A certificate's expiry: the date as sortable text, and the seconds that were left when the server was queried."""

    at: str
    left_s: float


@dataclass(frozen=True)
class SentinelView:
    """One Sentinel's replies about one master.

    Attributes:
        error: Why the Sentinel could not be queried; empty if it could.
        run_id: Its Sentinel id, which survives a restart. Redis 6.0 does not report it.
        process_id: An id that changes at each start. Every version reports it.
        masters: All masters that it monitors, including this one, if there are several. A snapshot keeps only those on
            its own servers.
        known_names: The master names that it monitors, if it knows none of the requested ones.
        refused_voter: The ACL user of its peers, if it denies that user's vote requests. Empty if it permits them, and
            ``None`` if that is unknown.
        refused_announcer: The ACL user of its peers, if it denies their hellos and is slow to follow them otherwise.
        sentinel_user: The user with which it logs in to its peers; empty if unknown.
        answered_ms: When it replied, by this process's monotonic clock.
        certificate: The expiry of its TLS certificate.
    """

    address: Address
    error: str = ""
    error_code: str = ""
    error_kind: ErrorKind = ErrorKind.OTHER
    version: tuple[int, int, int] = (0, 0, 0)
    run_id: str = ""
    process_id: str = ""
    pid: int | None = None
    build_id: str = ""
    config_file: str = ""
    uptime_s: int | None = field(default=None, compare=False)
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
    refused_announcer: str = ""
    product: str = "redis"
    answered_ms: int = field(default=0, compare=False)
    certificate: Expiry | None = field(default=None, compare=False)

    @property
    def reachable(self) -> bool:
        return not self.error

    @property
    def replaced(self) -> bool:
        """Return whether a Sentinel with another run id has taken over this one's address.

        Before Redis 7.0, its peers then list it with port 0 (``+sentinel-invalid-addr``).
        """
        return self.address.port == 0

    @property
    def listed_nodes(self) -> list[Address]:
        """Return the addresses in its table: the master's, and then the replicas'."""
        return [*([self.master.address] if self.master else []), *(row.address for row in self.replicas)]

    def replica(self, same: Iterable[Address]) -> ReplicaEntry | None:
        """Return this Sentinel's entry for the replica with one of the addresses in ``same``, or ``None``."""
        wanted = set(same)
        return next((entry for entry in self.replicas if entry.address in wanted), None)


@dataclass(frozen=True)
class NodeView:
    """One data node's replies about itself.

    A node of another deployment is only sent INFO and ROLE, so its other fields keep their defaults.

    Attributes:
        error: Why the node could not be queried; empty if it could.
        watchers: The number of subscriptions of each Sentinel, by the first eight digits of its run id. A Sentinel has
            one for each master name under which it monitors the node. ``None`` if the node does not report them.
        profile: Its settings, users and clients. They are read only before a switchover.
        answered_ms: When it replied to INFO, by this process's monotonic clock.
        clock_offset_ms: The lower and upper bound of how far its clock is ahead of that monotonic clock. ``None``
            if it has not told its time.
        certificate: The expiry of its TLS certificate.
        included: For ``user`` and ``loadmodule``, the readable included files that contain the directive.
        module_paths: The files of its modules. Redis reports them from 7.0 on.
        modules_in_file: Those that its configuration file named when it started. ``None`` if that is unknown, or if
            the node permits ``MODULE LOAD``.
        spoiled_by_rewrite: The names of the passwords and other settings that ``CONFIG REWRITE`` would write wrongly.
        is_rewrite_routine: Whether it is a replica that rewrites an append-only file which is known to be complete.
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
    module_paths: tuple[str, ...] = ()
    modules_in_file: tuple[str, ...] | None = None
    spoiled_by_rewrite: tuple[str, ...] = ()
    is_rewrite_routine: bool = False

    @property
    def reachable(self) -> bool:
        return not self.error

    @property
    def is_master(self) -> bool:
        return self.role is not None and self.role.is_master

    @property
    def unflagged_writes(self) -> Mapping[str, int]:
        """Return how often a master has run each command that writes, but that no fence and no demotion stops."""
        return self.profile.unflagged_writes if self.profile else {}

    @property
    def unpausable_commands(self) -> list[str]:
        """Return the commands that a master has run, and that can crash it by writing during ``CLIENT PAUSE``.

        ``VADD ... CAS`` is one, because it writes only after a background thread ends.
        """
        vectors = ["vadd"] if self.profile is not None and "vadd" in self.profile.commands else []
        return sorted(name.upper() for name in (*self.unflagged_writes, *vectors))

    @property
    def may_be_paused(self) -> bool:
        """Return whether writes on this node are to be stopped with ``CLIENT PAUSE WRITE``.

        A search alias may have been set once, months ago. That does not rule out the only fence that is permitted.
        """
        has_other_fence = self.refused.keys().isdisjoint(("CONFIG GET", "CONFIG SET"))
        commands = self.unpausable_commands
        return self.write_pause and "VADD" not in commands and not (commands and has_other_fence)

    def setting(self, name: str) -> str:
        """Return a value from the node's ``CONFIG GET *``, or an empty string if it was not read."""
        return (self.profile.settings or {}).get(name, "") if self.profile else ""

    @property
    def uptime_s(self) -> int | None:
        """Return the node's uptime in seconds, or ``None`` if it does not report it."""
        value = self.info.get("uptime_in_seconds", "")
        return int(value) if value.isdigit() else None

    @property
    def availability_zone(self) -> str:
        """Return the setting ``availability-zone``, which only Valkey has, or an empty string if there is none."""
        return self.info.get("availability_zone", "")

    @property
    def is_rewriting_aof(self) -> bool:
        """Return whether the node is writing its append-only file anew, or is about to.

        It does so after every full resync. Until that ends, it ignores SIGTERM, and a crash takes it back to its old
        files. ``INFO`` alone does not tell this from a routine rewrite, which is harmless.
        """
        states = (self.info.get("aof_rewrite_in_progress"), self.info.get("aof_rewrite_scheduled"))
        return self.info.get("aof_enabled") == "1" and "1" in states

    @property
    def sync_counters(self) -> tuple[int, int]:
        """Return how many full and partial resyncs the node has served since it started."""
        return int(self.info.get("sync_full", 0)), int(self.info.get("sync_partial_ok", 0))

    @property
    def was_never_followed(self) -> bool:
        """Return whether no replica has synced from this node since it started.

        A former master in this state was not demoted by a switchover: it restarted, and may have lost its last writes.
        """
        return self.sync_counters == (0, 0)

    @property
    def kills_many_ids(self) -> bool:
        """Return whether the node's version accepts several client ids in a single ``CLIENT KILL ID`` command."""
        return self.product == "valkey" and self.version >= (8, 1, 0)

    @property
    def shows_libraries(self) -> bool:
        """Return whether ``CLIENT LIST`` has the library of a connection."""
        return self.compatible_version >= (7, 2, 0)

    @property
    def dotted_version(self) -> str:
        return ".".join(map(str, self.version))

    @property
    def program(self) -> str:
        """Return the product and version, for example ``Redis 7.0.15``."""
        return f"{self.product.capitalize()} {self.dotted_version}"

    def same_series(self, other: NodeView) -> bool:
        """Return whether both nodes run the same major.minor version. The patch level does not affect replication."""
        return not (is_older(self, other) or is_older(other, self))

    def older_than(self, other: NodeView) -> bool:
        """Return whether ``other`` runs a newer version, and so may send what this node does not understand."""
        return is_older(self, other)

    def number(self, name: str) -> int | None:
        """Return a setting as a number, or ``None`` if it could not be read."""
        value = self.config.get(name, "")
        return int(value) if value.lstrip("-").isdigit() else None


@dataclass(frozen=True)
class Host:
    """A host in two forms: its IP ``address`` as this module resolves it, and as Sentinel reports it (``spelled``)."""

    address: str
    spelled: str


@dataclass(frozen=True)
class Snapshot:
    """The replies of all Sentinels and nodes about one master, taken at about the same time.

    Attributes:
        identities: Maps every address and name that was seen to that server's one resolved address.
        hosts: All IP addresses of each host that the caller named.
        hellos: The Sentinel hello messages received on each node. The module listens only on nodes that have unexpected
            Sentinel connections.
        master_hosts: The host of every monitored master, by name, if the Sentinels were asked for all their masters.
        stuck: The replicas that did not keep up while the module waited for them, each with a description.
        unlisted_sentinels: The addresses in the option ``sentinels`` that are unreachable and that no Sentinel lists.
            They are not counted as Sentinels.
        connection: The connection options, for the commands that remedies print. Secrets have empty values.
        ip_addresses: All IP addresses of each server whose name resolves to several.
        info_cache: What the Sentinels remember of their master. They are asked only if it is unreachable.
        remote_loopbacks: The loopback addresses that mean another host than this one, and are not in ``address_map``.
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
    info_cache: InfoCache = field(default_factory=InfoCache)
    remote_loopbacks: frozenset[Address] = frozenset()

    def cached_infos(self, master: Address) -> list[CachedInfo]:
        """Return the Sentinels' copies of an unreachable master's last ``INFO``, the newest first."""
        infos = (info for info in self.info_cache.infos if self.same(info.master, master))
        return sorted(infos, key=lambda info: -info.taken_ms)

    def identity(self, address: Address) -> Address:
        return self.identities.get(address, address)

    def same(self, one: Address | None, other: Address | None) -> bool:
        return one is not None and other is not None and self.identity(one) == self.identity(other)

    def aliases(self, address: Address) -> set[Address]:
        """Return every address at which this server was seen."""
        identity = self.identity(address)
        return {address, identity, *self._aliases.get(identity, ())}

    def address_to_send(self, address: Address) -> Address:
        """Return the address at which other servers are told to find a node, in ``REPLICAOF`` or in a hello.

        Each host takes a loopback address for itself, so a node could be told to replicate from itself. Such an address
        is therefore replaced by the one that other servers use. If they use no other, they share the node's host.
        """
        if not is_loopback(address.host):
            return address
        return next((real for real in self._real_addresses if self.same(real, address)), address)

    def for_other_hosts(self, address: Address) -> Address:
        """Return ``address_to_send`` for a remedy, or a placeholder for a loopback address that may not work elsewhere.

        A person can fill the placeholder in. Never send the result to a server.
        """
        sent = self.address_to_send(address)
        peers = (row.address for view in self.monitoring_sentinels for row in view.peers)
        is_doubtful = is_loopback(sent.host) and not all(
            is_loopback(server.host) for server in (*self._real_addresses, *peers)
        )
        return Address("NON_LOOPBACK_ADDRESS", sent.port) if is_doubtful else sent

    @cached_property
    def _real_addresses(self) -> list[Address]:
        """Return the nodes' addresses that are not loopback, the Sentinels' first. Empty if they list only loopback."""
        listed = [address for view in self.monitoring_sentinels for address in view.listed_nodes]
        if all(is_loopback(address.host) for address in listed):
            return []
        listed += [node.role.master for node in self.nodes if node.role and node.role.master]
        return [
            address for address in (*listed, *(node.address for node in self.nodes)) if not is_loopback(address.host)
        ]

    @cached_property
    def _aliases(self) -> dict[Address, list[Address]]:
        found: dict[Address, list[Address]] = {}
        for name, identity in self.identities.items():
            found.setdefault(identity, []).append(name)
        return found

    def rows(self, address: Address) -> list[tuple[SentinelView, ReplicaEntry]]:
        """Return a (Sentinel, ``SENTINEL REPLICAS`` entry) pair for each Sentinel that lists this replica."""
        return self._rows.get(self.identity(address), [])

    @cached_property
    def _rows(self) -> dict[Address, list[tuple[SentinelView, ReplicaEntry]]]:
        found: dict[Address, list[tuple[SentinelView, ReplicaEntry]]] = {}
        for view in self.monitoring_sentinels:
            for entry in view.replicas:
                found.setdefault(self.identity(entry.address), []).append((view, entry))
        return found

    def on_host(self, address: Address, hosts: Iterable[str]) -> bool:
        """Return whether the server at ``address`` runs on one of ``hosts``, each given by name or by IP address.

        A host may be on two networks. If we reach a Sentinel at IP A while its peers list it at IP B, servers at B also
        count as being on host A.
        """
        own = {address.host.lower(), self.identity(address).host, *self.ip_addresses.get(address, ())}
        spellings = {spelling for host in hosts for spelling in (host.lower(), *self.hosts.get(host, (host,)))}
        return bool(own & spellings) or any(asked in spellings and listed in own for asked, listed in self._networks)

    @cached_property
    def _networks(self) -> frozenset[tuple[str, str]]:
        """Return a pair for each Sentinel: the IP address that we queried, and the IP address that its peers list."""
        return frozenset(
            (self.identity(view.address).host, self.identity(listed).host)
            for view in self.sentinels
            if (listed := self.listed(view)) is not None and not is_loopback(self.identity(view.address).host)
        )

    def listed(self, view: SentinelView) -> Address | None:
        """Return the address at which the other Sentinels list the Sentinel ``view``, or ``None`` if none lists it."""
        rows = [entry for other in self.sentinels for entry in other.peers]
        by_run_id = (entry.address for entry in rows if view.run_id and entry.run_id == view.run_id)
        same = (entry.address for entry in rows if self.same(entry.address, view.address))
        return next(by_run_id, None) or next(same, None)

    @property
    def servers(self) -> tuple[Address, ...]:
        """Return the addresses of this master's nodes and Sentinels, except for Sentinels whose host is unknown.

        A Sentinel's host is unknown if we reached it over loopback while the nodes are elsewhere, or if it cannot be
        matched to an address that its peers list.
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
        """Return all Sentinels except stale entries whose address a new Sentinel has taken over.

        Such an entry still counts towards the majority, but cannot vote and will not come back.
        """
        return tuple(view for view in self.sentinels if not view.replaced)

    @property
    def reachable_sentinels(self) -> tuple[SentinelView, ...]:
        return tuple(view for view in self.sentinels if view.reachable)

    @property
    def monitoring_sentinels(self) -> tuple[SentinelView, ...]:
        """Return the Sentinels that answer and know this master."""
        return tuple(view for view in self.sentinels if view.master is not None)

    @cached_property
    def master_address(self) -> Address | None:
        """Return the master's address, or ``None`` if the Sentinels do not agree.

        It is spelled as by the first Sentinel, but as loopback only if the node was reached at no other address.
        """
        named = [view.current for view in self.monitoring_sentinels if view.current is not None]
        if not named or not all(self.same(named[0], other) for other in named[1:]):
            return None
        node = self.node(named[0])
        return node.address if node and is_loopback(named[0].host) and not is_loopback(node.address.host) else named[0]

    @property
    def server_versions(self) -> dict[str, str]:
        """Return the product and version of each reachable node, by address."""
        return {
            str(node.address): version_text(node.product, node.dotted_version) for node in self.nodes if node.reachable
        }

    @property
    def has_running_master(self) -> bool:
        """Return whether the master answers this host as a master with its data loaded, and is not seen down."""
        master = self.node(self.master_address)
        return master is not None and master.is_master and master.info.get("loading") != "1" and not self.master_is_down

    @property
    def master_is_down(self) -> bool:
        """Return whether every Sentinel says that the master is down by quorum (``o_down``)."""
        return all(view.master is not None and view.master.objectively_down for view in self.monitoring_sentinels)

    def node(self, address: Address | None) -> NodeView | None:
        return None if address is None else self._nodes.get(self.identity(address))

    @cached_property
    def _nodes(self) -> dict[Address, NodeView]:
        return {self.identity(node.address): node for node in reversed(self.nodes)}

    @property
    def down_after_ms(self) -> int:
        """Return the smallest ``down-after-milliseconds`` of all Sentinels. A write pause must stay well below it."""
        return min(view.master.down_after_ms for view in self.monitoring_sentinels if view.master)

    @property
    def link_down_limit_ms(self) -> int:
        """Return how long a replica's link may be down before no Sentinel is willing to promote it."""
        return max(view.master.link_down_limit_ms for view in self.monitoring_sentinels if view.master)


def once_per_snapshot(find: Callable[[Snapshot], Found]) -> Callable[[Snapshot], Found]:
    """Decorate a function so that its result is cached on the snapshot, which is immutable.

    Recomputing the result for each replica would take quadratic time.
    """
    key = f"{find.__module__}.{find.__name__}"

    @wraps(find)
    def kept(snapshot: Snapshot) -> Found:
        if key not in vars(snapshot):
            vars(snapshot)[key] = find(snapshot)
        found: Found = vars(snapshot)[key]
        return found

    return kept


def runs_older_version(snapshot: Snapshot, node: Address | None, other: Address | None) -> bool:
    """Return whether ``node`` runs an older version than ``other``. False if either is unknown or unreachable.

    An older replica may miss writes. For example, Redis 7.0 replicates ``SET ... EX`` as ``SET ... PXAT``, which Redis
    6.0 does not know.
    """
    one, two = snapshot.node(node), snapshot.node(other)
    return one is not None and two is not None and one.reachable and two.reachable and one.older_than(two)


def cannot_load(replica: NodeView, master: NodeView) -> bool:
    """Return whether a full resync is certain to fail. With ``rdb-version-check relaxed``, that depends on the data."""
    return can_copy(replica, master) is False and replica.setting("rdb-version-check") != "relaxed"


def is_loopback(host: str) -> bool:
    """Return whether a host is ``localhost`` or a loopback IP address."""
    return host.startswith("127.") or host in ("::1", "localhost")


def lag_bytes(snapshot: Snapshot, replication: Replication) -> int | None:
    """Return how many bytes a replica is behind the master.

    Return ``None`` for a master, or if the two offsets cannot be compared.
    """
    master = snapshot.node(snapshot.master_address)
    if replication.is_master or master is None or master.replication is None:
        return None
    if master.replication.replid != replication.replid:
        return None
    return max(0, master.replication.offset - replication.applied_offset)
