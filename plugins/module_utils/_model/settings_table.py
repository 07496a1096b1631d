# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The table of settings: which may differ between a master and its replica, and why a difference in the others matters.

It was filled from the settings of Redis 6.0 to 8.8 and Valkey 8.1 to 9.1. The hosts load it too, so it must run on
Python 3.6.

Pure. This module is private to the collection redis_ha.sentinel.
"""

import re
from functools import lru_cache
from typing import Callable, Mapping, NamedTuple, Tuple

Harm = Callable[[str, str], bool]
"""A function of the master's and the replica's value that returns whether a promotion would hurt applications."""


def _always(_master: str, _replica: str) -> bool:
    return True


def _never(_master: str, _replica: str) -> bool:
    return False


def _lower(master: str, replica: str) -> bool:
    """Return whether the replica has a lower limit than the master, where 0 means unlimited."""
    if not (master.isdecimal() and replica.isdecimal()):
        return replica != "0"
    return int(replica) != 0 and (int(master) == 0 or int(replica) < int(master))


def _switched_off(_master: str, replica: str) -> bool:
    return replica in ("no", "0", "")


def _switched_on(_master: str, replica: str) -> bool:
    return replica == "yes"


def _syncs_less(master: str, replica: str) -> bool:
    return master == "always" or replica == "no"


_ALL_EVENTS = "g$lshzxetd"
"""The classes of keyspace events that ``A`` stands for."""
_CLASS_OF_EVENT = {"expired": "x", "evicted": "e", "del": "g", "expire": "g", "set": "$", "new": "n", "keymiss": "m"}


def _fewer_events(master: str, replica: str) -> bool:
    return bool(set(master) - set(replica.replace("A", f"A{_ALL_EVENTS}")))


def misses_events(master: str, replica: str, channel: str) -> bool:
    """Return whether a keyspace channel gets events with the master's ``notify-keyspace-events`` that the replica's lacks."""
    kind = "E" if channel.startswith("__keyevent@") else "K"
    ours, theirs = (
        set(events.replace("A", _ALL_EVENTS)) - {"K", "E"} if kind in events else set() for events in (master, replica)
    )
    wanted = _CLASS_OF_EVENT.get(channel.partition(":")[2]) if kind == "E" else None
    return wanted in ours - theirs if wanted else bool(ours - theirs)


class Setting(NamedTuple):
    """The rule for one Redis setting: when a difference between master and replica is harmful, and with what effect."""

    harms: Harm
    consequence: str


MATTERS: Mapping[str, Setting] = {
    "appendonly": Setting(_switched_off, "a crash would lose what was written since the last snapshot, or all data"),
    "appendfsync": Setting(_syncs_less, "a power failure could lose more writes if appendonly is on"),
    "save": Setting(_switched_off, "no periodic snapshots would be saved"),
    "stop-writes-on-bgsave-error": Setting(_switched_on, "a failed snapshot would stop writes"),
    "databases": Setting(_lower, "the higher databases would be missing"),
    "maxclients": Setting(_lower, "fewer clients could connect"),
    "maxmemory": Setting(_lower, "keys would be evicted, or writes refused, sooner"),
    "maxmemory-policy": Setting(_always, "other keys could be evicted, or writes refused, when memory is full"),
    "maxmemory-clients": Setting(_lower, "clients with large buffers would be disconnected"),
    "client-query-buffer-limit": Setting(_lower, "clients with large requests would be disconnected"),
    "client-output-buffer-limit": Setting(
        _never, "slow clients and replicas would be disconnected at different limits"
    ),
    "proto-max-bulk-len": Setting(_lower, "large values would be refused"),
    "timeout": Setting(_lower, "idle clients would be disconnected sooner"),
    "notify-keyspace-events": Setting(_fewer_events, "subscribers could miss keyspace events"),
    "busy-reply-threshold": Setting(_never, "a long script would cause BUSY errors after a different timeout"),
    "min-replicas-to-write": Setting(_always, "writes would need a different number of replicas"),
    "min-replicas-max-lag": Setting(_never, "min-replicas-to-write would tolerate a different lag"),
    "replica-read-only": Setting(
        _switched_off,
        "a writable replica can take writes that no other node gets, and as a master cannot be switched over safely",
    ),
    "replica-ignore-maxmemory": Setting(
        _switched_off, "a replica that enforces maxmemory can evict keys that the master keeps"
    ),
    "replica-serve-stale-data": Setting(_never, "only one of the two nodes serves reads as a disconnected replica"),
    "repl-backlog-size": Setting(
        _never, "a disconnected replica could miss a different amount of data before it needs a full resync"
    ),
    "repl-timeout": Setting(_never, "replication links would have a different timeout"),
    "masteruser": Setting(_never, "the two nodes log in to a master as different users"),
    "masterauth": Setting(_never, "the two nodes log in to a master with different passwords"),
    "protected-mode": Setting(
        _switched_on,
        "clients on other hosts would be refused unless there is a password or, before Redis 7.0, a bind address",
    ),
    "port": Setting(_switched_off, "clients without TLS could not connect"),
    "tls-port": Setting(_switched_off, "clients with TLS could not connect"),
    "tls-replication": Setting(_never, "only one of the two nodes follows a master over TLS"),
    "tls-auth-clients": Setting(_switched_on, "TLS clients without a certificate would be refused"),
    "tls-auth-clients-user": Setting(_always, "certificates would not log clients in as the same users"),
    "tls-protocols": Setting(_always, "clients might find no common version of TLS"),
    "tls-ciphers": Setting(_always, "clients might find no common cipher"),
    "tls-ciphersuites": Setting(_always, "clients might find no common cipher"),
    "extended-redis-compatibility": Setting(
        _switched_off, "the server would identify itself to clients as Valkey instead of Redis"
    ),
    "import-mode": Setting(_always, "keys would expire and be evicted on only one of the two nodes"),
    "locale-collate": Setting(_always, "SORT ALPHA and scripts could order text differently"),
    "hash-seed": Setting(_never, "SCAN cursors would become invalid"),
}
"""Settings that applications may notice.

They are compared between versions, too, unless both nodes have their defaults.
"""


def _gains_or_loses_snapshots(old: str, new: str) -> bool:
    return not (old and new)


def _changes_events_unsafely(old: str, new: str) -> bool:
    # Beside A, a node does not report the classes that A leaves out, so nobody could verify those.
    return _fewer_events(old, new) or ("A" in new and not set("noc").isdisjoint(new))


def _is_tiny_buffer(_old: str, new: str) -> bool:
    """Below a megabyte, a node may close the links of its replicas, of the Sentinels, or our own."""
    return any(0 < int(limit_bytes) < 2**20 for limit_bytes in new.split()[:2] if limit_bytes.isdecimal())


def _is_tiny_backlog(_old: str, new: str) -> bool:
    """A node raises a smaller backlog by itself."""
    return not new.isdecimal() or int(new) < 2**14


def _is_smaller(old: str, new: str) -> bool:
    return not (old.isdecimal() and new.isdecimal()) or int(new) < int(old)


_LIMITS = "maxmemory maxmemory-clients client-query-buffer-limit proto-max-bulk-len"
_ENCODINGS = """
    hash-max-listpack-entries hash-max-listpack-value set-max-intset-entries set-max-listpack-entries
    set-max-listpack-value zset-max-listpack-entries zset-max-listpack-value
"""
_IN_ANY_DIRECTION = """
    timeout tcp-keepalive busy-reply-threshold repl-backlog-ttl
    appendfsync no-appendfsync-on-rewrite auto-aof-rewrite-min-size auto-aof-rewrite-percentage
    aof-rewrite-incremental-fsync rdb-save-incremental-fsync rdbcompression
    loglevel slowlog-log-slower-than slowlog-max-len acllog-max-len
    latency-monitor-threshold latency-tracking latency-tracking-info-percentiles
    commandlog-large-reply-max-len commandlog-large-request-max-len commandlog-reply-larger-than
    commandlog-request-larger-than
    lazyfree-lazy-eviction lazyfree-lazy-expire lazyfree-lazy-server-del lazyfree-lazy-user-del lazyfree-lazy-user-flush
    replica-lazy-flush
    hz dynamic-hz activerehashing active-expire-effort lfu-decay-time lfu-log-factor maxmemory-samples
    maxmemory-eviction-tenacity activedefrag active-defrag-cycle-max active-defrag-cycle-min active-defrag-ignore-bytes
    active-defrag-max-scan-fields active-defrag-threshold-lower active-defrag-threshold-upper
"""
RESTARTS_ONLY_IF: Mapping[str, Harm] = {
    **dict.fromkeys(_IN_ANY_DIRECTION.split(), _never),
    **{name: MATTERS[name].harms for name in _LIMITS.split()},
    # With a smaller limit, the same keys need more memory.
    **dict.fromkeys(_ENCODINGS.split(), _is_smaller),
    "client-output-buffer-limit": _is_tiny_buffer,
    "notify-keyspace-events": _changes_events_unsafely,
    "repl-backlog-size": _is_tiny_backlog,
    "save": _gains_or_loses_snapshots,
}
"""The settings whose edits ``restart_if_needed`` applies with ``CONFIG SET``, unless this is true of the old and new value.

No check after a restart could stop such an edit, so there is nothing to try on a replica first.
"""

DEFAULTS_THAT_DIFFER = {"repl-backlog-size": {"redis": "1048576", "valkey": "10485760"}}
"""The settings of ``MATTERS`` whose default is not the same everywhere, with that of each product."""

ADDRESSES = frozenset({"bind", "bind-source-addr", "replica-announce-ip"})
"""Settings that decide at which address a master lists this node. They may differ, and are no secrets."""

ON_OR_OFF = frozenset({"port", "tls-port", "save"})
"""Settings of ``MATTERS`` that are compared only as enabled or disabled."""

_TUNING = re.compile(
    r"active.*|.*-max-(listpack|intset)-.*|list-compress-depth|hll-.*|array-.*|stream-.*"
    r"|lazyfree-.*|lfu-.*|(dynamic-)?hz|io-threads.*|jemalloc-.*"
    r"|maxmemory-(samples|eviction-tenacity)|max-new-.*|prefetch-.*|lookahead|tcp-.*|.*mptcp"
    r"|disable-thp|tracking-table-max-keys|vset-.*"
    r"|tls-(session-.*|prefer-server-ciphers|auto-reload-interval)"
)
_STORAGE = re.compile(
    r"aof-.*|auto-aof-.*|no-appendfsync-on-rewrite|rdb.*|key-load-delay|sanitize-dump-payload|shutdown-.*"
)
_REPLICATION = re.compile(
    r"repl-.*|replica-(lazy-flush|full-sync-buffer-limit|ignore-disk-write-errors)"
    r"|dual-channel-.*|propagation-error-behavior"
    r"|lua-replicate-commands"
)
_ACCESS = re.compile(r"enable-.*|acl-pubsub-default|gopher-enabled")

WITHIN_A_VERSION = (
    (_TUNING, "speed or use of memory could change"),
    (_STORAGE, "data could be saved or loaded differently"),
    (_REPLICATION, "replication could behave differently"),
    (_ACCESS, "other commands or channels could be permitted"),
    (re.compile(r"tls-.*-pass"), "the two nodes' TLS keys have different passphrases"),
)
"""Settings whose defaults change from version to version, each kind with its consequence.

A difference is never more than a warning.
"""

MAY_DIFFER = re.compile(
    # Where it is, and its files.
    r"bind.*|unixsocket.*|rdma-.*|socket-mark-id|availability-zone|dir"
    r"|.*filename|appenddirname|(pid|log|acl)file|tls-.*-(file|dir)"
    # Its role. Other checks judge these, and the users have requirepass.
    r"|replicaof|replica-(priority|announce.*)|requirepass"
    # Its process, and what it logs.
    r"|daemonize|supervised|.*cpulist|oom-score-.*|.*proc-title.*|always-show-logo"
    r"|ignore-warnings|use-exit-on-panic|watchdog-period"
    r"|log.*|syslog-.*|crash-.*|hide-user-data-from-log|slowlog-.*|commandlog-.*"
    r"|latency-.*|key-memory-histograms|acllog-max-len"
    # Without effect under Sentinel.
    r"|.*cluster.*|slot-migration-.*"
)

NEEDS_RESTART = frozenset(
    {
        "databases",
        "io-threads",
        "io-threads-do-reads",
        "tcp-backlog",
        "disable-thp",
        "rdbchecksum",
        "hash-seed",
        "mptcp",
    }
    | {"repl-mptcp", "enable-debug-command", "enable-module-command", "enable-protected-configs"}
)
"""Settings that ``CONFIG SET`` cannot change."""

_OLD_WORDS = (("slave", "replica"), ("ziplist", "listpack"), ("primary", "master"), ("_cpulist", "-cpulist"))
_ALIASES = {
    "aof_rewrite-cpulist": "aof-rewrite-cpulist",
    "lua-time-limit": "busy-reply-threshold",
    "commandlog-execution-slower-than": "slowlog-log-slower-than",
    "commandlog-slow-execution-max-len": "slowlog-max-len",
}
_SECRET = re.compile(r"pass|pwd|secret|token|credential|seed|auth$|key$")
_PLAIN = re.compile(r"yes|no|-?\d+|")

HIDDEN = "\0"
"""The prefix of a fingerprint that replaces a secret value. No real value begins with it."""


@lru_cache(maxsize=4096)
def canonical_name(name: str) -> str:
    """Return the canonical name of a setting that has aliases, such as ``replica-priority`` for ``slave-priority``."""
    for old, new in _OLD_WORDS:
        name = name.replace(old, new)
    return _ALIASES.get(name, name)


def name_in_version(name: str, is_before_7_0: bool) -> str:
    """Return the name under which a version knows a setting that has this canonical name."""
    if not is_before_7_0:
        return name
    return "lua-time-limit" if name == "busy-reply-threshold" else name.replace("listpack", "ziplist")


def consequence_within_a_version(name: str) -> str:
    """Return the effect of a setting differing between a master and a replica of the same version.

    Return an empty string if the table ``WITHIN_A_VERSION`` does not cover the setting.
    """
    return next((text for names, text in WITHIN_A_VERSION if names.fullmatch(name)), "")


def may_be_secret(name: str, value: str) -> bool:
    """Return whether the value of the Redis setting ``name`` may be a secret, and so must not be shown.

    Redis modules add settings of their own, so any text counts as secret unless this file's tables list the setting.
    """
    is_secret, is_known = _kind_of(name)
    return bool(value) if is_secret else not (is_known or _PLAIN.fullmatch(value))


@lru_cache(maxsize=4096)
def _kind_of(name: str) -> Tuple[bool, bool]:
    """Return two flags for a Redis setting: whether its name suggests a secret, and whether this file lists it.

    The result is cached, since all nodes have the same setting names.
    """
    return has_secret_name(name), name in MATTERS or name in ADDRESSES or bool(consequence_within_a_version(name))


def has_secret_name(name: str) -> bool:
    """Return whether a setting's name suggests a secret, whatever its value looks like."""
    return bool(_SECRET.search(name.lower()))
