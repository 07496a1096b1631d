# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The ``takeover_data`` check, which compares the data of a replica and its master as far as ``INFO`` allows.

Equal offsets do not prove equal data: a replica may have skipped commands or evicted keys.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

from ..._model.profile import keys_by_database
from ..._model.snapshot import NodeView
from ..._model.versions import match_master, skipped_commands
from ..._model.wording import joined
from ..._state.eligibility import NEARLY_FULL, NO_EVICTION, outgrows_its_limit, own_memory_bytes
from ..._state.saving import how_to_save
from ..replica_difference import Pair, ReplicaDifference, Weight, counter
from .settings import SETTINGS

DATA = "takeover_data"
OLD_VERSION, SKIPPED_COMMANDS = SKIPPED_WRITES = ("version", "skipped commands")
"""The differences that a restart or an upgrade of the replica hides, although the writes are still missing."""

MIN_BYTES_PER_KEY = 7
"""The fewest bytes that one key can add to the replication stream."""

COPY_AGAIN = "force a full sync: stop the replica, remove its data files, start it as a replica"

_ENCODING = re.compile(r".*-max-(listpack|intset)-.*|list-compress-depth|hll-.*|array-.*|stream-node-.*")
"""The settings that decide how much memory the same keys need."""


def compare_data(pair: Pair) -> Iterator[ReplicaDifference]:
    """Yield a difference for data that the replica lacks, and for keys that only the replica has."""
    yield from list(_version_differences(pair)) or _skipped_commands(pair)
    yield from _search_writes(pair)
    yield from list(_databases(pair)) or _keys(pair)
    yield from _memory(pair)
    yield from _scripts(pair)


def databases_beyond(master: NodeView, databases: str) -> dict[int, int]:
    """Return the key count of each database on the master whose number is too high for this ``databases`` setting."""
    in_use = keys_by_database(master.info)
    return {number: keys for number, keys in in_use.items() if databases.isdecimal() and number >= int(databases)}


def _version_differences(pair: Pair) -> Iterator[ReplicaDifference]:
    """Report writes that a replica skips because it runs an older version than its master.

    Neither its key count nor its error statistics need reveal them.
    """
    if skipped := skipped_commands(pair.replica, pair.master, pair.of_master.commands):
        yield ReplicaDifference(
            DATA,
            Weight.LOSS,
            OLD_VERSION,
            pair.master.program,
            pair.replica.program,
            f"the replica skips every {', '.join(skipped)} of this master, and any such writes would be lost",
            f"{match_master(pair.replica.address, pair.replica, pair.master)}, and {COPY_AGAIN}.",
        )


def _skipped_commands(pair: Pair) -> Iterator[ReplicaDifference]:
    """Report commands that failed on the replica. The count includes those before its last full resync."""
    address = pair.replica.address
    if count := counter(pair.replica, "unexpected_error_replies"):
        is_older = pair.replica.older_than(pair.master)
        cause = match_master("it", pair.replica, pair.master) if is_older else "Fix that cause"
        yield ReplicaDifference(
            DATA,
            Weight.LOSS,
            SKIPPED_COMMANDS,
            "0",
            str(count),
            "the replica could not run these commands of its master, and their writes would be lost",
            f"The log of {address} says why they failed. {cause}, and {COPY_AGAIN}. If it has done a full resync since"
            " the last such error, send it CONFIG RESETSTAT instead, because a resync does not clear the count.",
        )


def _search_writes(pair: Pair) -> Iterator[ReplicaDifference]:
    if commands := joined(pair.of_master.rising_writes):
        yield ReplicaDifference(
            DATA,
            Weight.LOSS,
            "search dictionaries or aliases",
            "being changed",
            "would miss changes",
            f"a client is sending {commands}, which RediSearch 2 still acknowledges after the master's demotion",
            f"Stop the clients that send {commands} until the switchover is over.",
        )


def _databases(pair: Pair) -> Iterator[ReplicaDifference]:
    master, replica = pair.values("databases")
    if master.isdecimal() and (beyond := databases_beyond(pair.master, replica)):
        yield ReplicaDifference(
            DATA,
            Weight.LOSS,
            "databases",
            master,
            replica,
            f"the replica has no database {min(beyond)} or higher, and {sum(beyond.values())} of the master's keys"
            " would be lost",
            f"Put databases {master} into the configuration file of {pair.replica.address}, and {COPY_AGAIN}.",
        )


def _keys(pair: Pair) -> Iterator[ReplicaDifference]:
    ours, theirs = pair.master.replication, pair.replica.replication
    if ours is None or theirs is None or ours.replid != theirs.replid or not theirs.link_up:
        return
    master, replica = (sum(keys_by_database(node.info).values()) for node in (pair.master, pair.replica))
    # The two nodes were not asked at the same instant.
    apart_bytes = abs(ours.offset - theirs.applied_offset)
    found = _find_missing_keys(pair, master - replica, apart_bytes) or _find_extra_keys(
        pair, replica - master, apart_bytes
    )
    if found:
        weight, consequence, setting = found
        first = (
            f"On {pair.replica.address}: CONFIG SET {setting} yes, and {how_to_save(pair.replica)}. Then"
            if setting
            else f"Check the log of {pair.replica.address}. Then"
        )
        yield ReplicaDifference(DATA, weight, "keys", str(master), str(replica), consequence, f"{first} {COPY_AGAIN}.")


def _find_missing_keys(pair: Pair, missing: int, apart_bytes: int) -> tuple[Weight, str, str] | None:
    """Return (severity, consequence, setting at fault) if the replica provably lacks keys, otherwise ``None``.

    ``apart_bytes`` is the gap between the two offsets, which can explain a small difference in key counts.
    """
    # The counter includes evictions from the node's time as a master, so it proves nothing by itself.
    evicted = counter(pair.replica, "evicted_keys")
    if missing > 0 and evicted and pair.values("replica-ignore-maxmemory")[1] == "no":
        text = (
            f"the replica has evicted {evicted} keys and has replica-ignore-maxmemory no; what it lacks would be lost"
        )
        return Weight.LOSS, text, "replica-ignore-maxmemory"
    if missing > 0 and not apart_bytes:
        return Weight.LOSS, "the replica has fewer keys at the same offset, and what it lacks would be lost", ""
    return None


def _find_extra_keys(pair: Pair, surplus: int, apart_bytes: int) -> tuple[Weight, str, str] | None:
    """Return (severity, consequence, setting at fault) if the replica provably has extra keys, otherwise ``None``."""
    writable = pair.values("replica-read-only")[1] == "no"
    if surplus > apart_bytes // MIN_BYTES_PER_KEY and (writable or not apart_bytes):
        text = "the replica has keys that the master lacks, which applications would see after a switchover"
        return Weight.CRITICAL, text, "replica-read-only" if writable else ""
    return None


def _memory(pair: Pair) -> Iterator[ReplicaDifference]:
    """Yield a difference if the replica is above its own ``maxmemory``, a limit that only a master enforces."""
    if not outgrows_its_limit(pair.replica, pair.master):
        return
    master, replica = own_memory_bytes(pair.master), own_memory_bytes(pair.replica)
    evicts = pair.replica.info.get("maxmemory_policy") != NO_EVICTION
    # A tenth more leaves room for the clients, which the replica does not have yet.
    limit_mb = int(1.1 * replica) // 2**20 + 1
    limit = counter(pair.replica, "maxmemory")
    more = (
        f"On {pair.replica.address}: CONFIG SET maxmemory {limit_mb}mb, and {how_to_save(pair.replica)}, if its host has"
        " that much memory."
    )
    if evicts and _is_same_cache(pair, 1 - limit / replica):
        # A replica that has loaded the keys sizes its tables for all keys. A full master puts off that growth.
        text = (
            f"as the master, the replica would evict about {1 - limit / replica:.0%} of its data at once to get within"
            " its maxmemory. The master is a full cache with the same settings, and evicts keys already"
        )
        yield ReplicaDifference(DATA, Weight.HARMFUL, "used memory", str(master), str(replica), text, more)
        return
    yield ReplicaDifference(
        DATA if evicts else SETTINGS,
        Weight.LOSS if evicts else Weight.CRITICAL,
        "used memory",
        str(master),
        str(replica),
        f"the replica is above its maxmemory of {limit} bytes, and as the master would"
        f" {'evict keys' if evicts else 'refuse writes'}",
        f"{more} Or give it the master's version and encodings, and {COPY_AGAIN}.",
    )


def _is_same_cache(pair: Pair, surplus_share: float) -> bool:
    """Return whether the master is full and evicts, and the replica is set up alike and can evict its surplus."""
    ours, theirs = pair.master.info, pair.replica.info
    encodings = [pair.values(name) for name in pair.of_master.settings or () if _ENCODING.fullmatch(name)]
    expiring = sum(int(count) for info_value in theirs.values() for count in re.findall(r",expires=(\d+)", info_value))
    return (
        own_memory_bytes(pair.master) > NEARLY_FULL * counter(pair.master, "maxmemory")
        and counter(pair.master, "evicted_keys") > 0
        and all(ours.get(name) == theirs.get(name) for name in ("maxmemory", "maxmemory_policy"))
        and pair.same_series
        and bool(encodings)
        and all(master == replica for master, replica in encodings)
        and (
            theirs.get("maxmemory_policy", "").startswith("allkeys")
            or expiring > surplus_share * sum(keys_by_database(theirs).values())
        )
    )


def _scripts(pair: Pair) -> Iterator[ReplicaDifference]:
    """Yield a difference if the replica lacks scripts that clients loaded on the master with SCRIPT LOAD.

    From Redis 7.0 on, scripts are not replicated. Clients that send EVAL do not depend on the script cache.
    """
    master, replica = (counter(node, "number_of_cached_scripts") for node in (pair.master, pair.replica))
    if master > replica and "script|load" in pair.of_master.commands:
        yield ReplicaDifference(
            DATA,
            Weight.SLIGHT,
            "cached scripts",
            str(master),
            str(replica),
            "EVALSHA could get NOSCRIPT until the client loads the script again",
            "Most client libraries reload scripts by themselves. For others, send SCRIPT LOAD to"
            f" {pair.replica.address}, too.",
        )
