# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether each replica, and enough of them, could be promoted: what a move requires (`eligibility.py`), and what only the probes show."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import Role
from unit.builders import OM, R, S, master_entry, master_node, replica_entry, replica_node
from unit.situations import Case, before, nodes, settings, unreachable, views

LEADING = master_entry(flags=frozenset({"master", "failover_in_progress"}), failover_state="wait_promotion")

OF_R, OF_S = "replica 10.0.0.2:6379", "replica 10.0.0.3:6379"

BOTH_ELIGIBLE = (
    f"{OF_R} is eligible: link up, 0 bytes behind, priority 100, seen by Sentinel 3000 ms ago or less",
    f"{OF_S} is eligible: link up, 0 bytes behind, priority 100, seen by Sentinel 3000 ms ago or less",
)


def ineligible(id_: str, text: str, remedy: str, **fields: Any) -> Case:
    """A row in which R is not eligible, for one reason, and S is fit."""
    return Case(id_, "replica", before(**fields), "warning", (f"{OF_R} is not eligible: {text}",), remedy)


def seen_by_sentinel(**changes: Any) -> dict[str, Any]:
    return {"sentinels": views(replicas=(replica_entry(R, **changes), replica_entry(S)))}


def own_reply(**changes: Any) -> dict[str, Any]:
    return {"nodes": nodes(replica_node(R, **changes))}


def reserved(id_: str, text: str, remedy: str, **fields: Any) -> Case:
    """A row in which R is eligible, but has something that a person should know."""
    return Case(id_, "replica", before(**fields), "warning", (f"{OF_R} is eligible, but: {text}",), remedy)


CASES = [
    Case("both are eligible", "replica", before(), "ok", BOTH_ELIGIBLE, ""),
    ineligible(
        "stopped",
        "Sentinel 10.0.0.1:26379 sees it down (s_down,slave); it does not answer (Connection refused)",
        "Start it. If it is gone for good, let the Sentinels forget it: run redis_ha.sentinel.forget with -e forget_servers=HOST:PORT.",
        sentinels=views(replicas=(replica_entry(R, flags=frozenset({"slave", "s_down"})), replica_entry(S))),
        nodes=nodes(unreachable(R)),
    ),
    ineligible(
        "refuses our login",
        "it cannot be queried: it refuses the login",
        "Correct REDIS_PASSWORD or redis_password. For an ACL user, also check redis_username.",
        nodes=nodes(unreachable(R, "auth", "it refuses the login")),
    ),
    Case(
        "of priority 0",
        "replica",
        before(**seen_by_sentinel(priority=0), **own_reply(link={"backlog_active": False})),
        "ok",
        (f"{OF_R} is in sync, and has replica-priority 0, so it is never promoted", BOTH_ELIGIBLE[1]),
        "",
    ),
    Case(
        "of priority 0 and an older version",
        "replica",
        before(**seen_by_sentinel(priority=0), **own_reply(version=(6, 2, 5))),
        "warning",
        (
            f"{OF_R} is in sync, and has replica-priority 0, so it is never promoted; it runs redis 6.2.5, the master redis 7.0.15",
        ),
    ),
    ineligible(
        "without a link",
        "it has no link to 10.0.0.1:6379",
        "Read its log and the master's: most often masterauth or masteruser is wrong, or the connection to the master is blocked.",
        **own_reply(link={"link_up": False}),
    ),
    ineligible(
        "without a link for long",
        "its link to the master has been down for 60000 ms",
        "Fix its replication: check masterauth, the network and its log.",
        **seen_by_sentinel(link_up=False, link_down_ms=60_000),
    ),
    ineligible(
        "never linked",
        "its link to the master has been down since it started",
        "Fix its replication: check masterauth, the network and its log.",
        **seen_by_sentinel(link_up=False, link_down_ms=1_798_413_214_000),
    ),
    ineligible(
        "chained",
        "it follows 10.0.0.3:6379, not the master",
        "Sentinel normally repoints it after failover-timeout, which erases any writes that only it has. If you need none of those, you can "
        "send it REPLICAOF 10.0.0.1 6379 and CONFIG REWRITE.",
        **own_reply(link={"master": S}),
    ),
    ineligible(
        "lagging",
        "it is 20971520 bytes behind the master, 10485760 are allowed",
        "Wait until it has caught up, or raise max_lag_bytes. If it makes no progress, look for a slow command, or a CLIENT PAUSE (CLIENT UNPAUSE ends it).",
        nodes=nodes(master_node(link={"offset": 20_972_520}), replica_node(S, link={"applied_offset": 20_972_520})),
    ),
    ineligible(
        "loading",
        "it is loading its data",
        "Wait until it has loaded its data.",
        **own_reply(info={"loading": "1"}),
    ),
    ineligible(
        "synchronizing",
        "it is in a full synchronization: 0 bytes received",
        "Wait. If the resync keeps restarting, raise client-output-buffer-limit for replicas and repl-backlog-size on the master.",
        **own_reply(link={"sync_in_progress": True, "link_up": False}),
    ),
    ineligible(
        "not heard of by Sentinel",
        "Sentinel 10.0.0.1:26379 last read its INFO 31000 ms ago",
        "Check the network between Sentinel and this replica, and that Sentinel's user may send INFO to it. "
        "If the master is down, run again in a few seconds.",
        **seen_by_sentinel(info_age_ms=31_000),
    ),
    ineligible(
        "not heard of for longer than is asked for",
        "Sentinel 10.0.0.1:26379 last read its INFO 3000 ms ago",
        "Check the network between Sentinel and this replica, and that Sentinel's user may send INFO to it. "
        "If the master is down, run again in a few seconds.",
        sentinels=views(replicas=(replica_entry(R), replica_entry(S, info_age_ms=1500))),
        thresholds={"max_info_age_s": 2.0},
    ),
    ineligible(
        "not hearing from the master",
        "it has heard nothing from the master for 31 s",
        "Check the network between the replica and the master, and the master's load.",
        **own_reply(info={"loading": "0", "master_last_io_seconds_ago": "31"}),
    ),
    ineligible(
        "paused",
        "writes are paused on it: PUBLISH of sentinel-1-cmd waits",
        "Send the replica CLIENT UNPAUSE, or wait for the pause to end. Until then it applies no writes.",
        held={R: "PUBLISH of sentinel-1-cmd waits"},
    ),
    ineligible(
        "too small",
        "its maxmemory is 1000 bytes, and the master uses 2000: once promoted, it could evict keys or refuse writes; "
        "its maxmemory is 1000 bytes, the master's is not "
        "limited",
        "Give the replica the master's maxmemory, or a limit well above the master's used_memory. Set the replica's maxmemory to the master's.",
        nodes=nodes(
            master_node(info={"used_memory": "2000"}, config=settings()),
            replica_node(R, config=settings(maxmemory="1000")),
        ),
    ),
    ineligible(
        "a master itself",
        "it is a second master",
        "Wait: Sentinel normally demotes 10.0.0.2:6379 within about 20 s. That node shows no writes of its own so far; any that it takes until then are lost.",
        **own_reply(link={"role": "master", "master": None}),
    ),
    reserved(
        "writable",
        "it has replica-read-only no: it may have data that the master lacks",
        "CONFIG SET replica-read-only yes on the replica, and check that no client wrote to it.",
        **own_reply(link={"read_only": False}),
    ),
    reserved(
        "incomplete",
        "it could not run commands of its master (3 so far), and skipped them: it may lack writes",
        "Look for the errors in the replica's log. Fix the cause, such as a module or command that only the master"
        " has, or an older version. Then force a full sync: stop the replica, remove its data files, start it as a replica.",
        **own_reply(info={"loading": "0", "unexpected_error_replies": "3"}),
    ),
    reserved(
        "less memory",
        "its maxmemory is 1000 bytes, the master's is 2000",
        "Set the replica's maxmemory to the master's.",
        nodes=nodes(
            master_node(info={"used_memory": "500"}, config=settings(maxmemory="2000")),
            replica_node(R, config=settings(maxmemory="1000")),
            replica_node(S, config=settings(maxmemory="2000")),
        ),
    ),
    reserved(
        "no eviction",
        "its maxmemory-policy is noeviction, the master's is allkeys-lru",
        "Give the replica the maxmemory-policy of the master.",
        nodes=nodes(
            master_node(
                info={"used_memory": "500", "maxmemory_policy": "allkeys-lru"}, config=settings(maxmemory="2000")
            ),
            replica_node(R, info={"maxmemory_policy": "noeviction"}, config=settings(maxmemory="2000")),
            replica_node(S, info={"maxmemory_policy": "allkeys-lru"}, config=settings(maxmemory="2000")),
        ),
    ),
    reserved(
        "older",
        "it runs redis 6.2.5, the master redis 7.0.15",
        "Upgrade the replica to the master's version: an older replica may not understand all that its master sends.",
        **own_reply(version=(6, 2, 5), compatible_version=(6, 2, 5)),
    ),
    reserved(
        "newer",
        "it runs valkey 9.1.2, the master redis 7.0.15, which cannot load this replica's data in a full resync",
        "This is normal during an upgrade. Upgrade the older nodes soon: there is no failback from a newer version.",
        **own_reply(product="valkey", version=(9, 1, 2), compatible_version=(7, 2, 4)),
    ),
    reserved(
        "hidden from applications",
        "it has replica-announced no: Sentinel hides it from applications",
        "CONFIG SET replica-announced yes on the replica, or set its replica-priority to 0.",
        **seen_by_sentinel(announced=False),
    ),
    reserved(
        "without a backlog",
        "it keeps no backlog: the others would need a full synchronization with it",
        "Raise repl-backlog-size on every node; a full synchronization loses nothing, but takes time and memory.",
        **own_reply(link={"backlog_active": False}),
    ),
    Case(
        "whose backlog begins too late",
        "replica",
        before(
            nodes=nodes(
                replica_node(R, link={"backlog_first_offset": 996}),
                replica_node(S, link={"applied_offset": 994}),
            )
        ),
        "warning",
        (
            f"{OF_R} is eligible, but: its backlog begins at offset 996, so 10.0.0.3:6379 may need a full"
            " synchronization to follow it",
        ),
    ),
    Case(
        "whose backlog begins where the other goes on",
        "replica",
        before(
            nodes=nodes(
                replica_node(R, link={"backlog_first_offset": 1001, "backlog_bytes": 0}),
            )
        ),
        "ok",
        BOTH_ELIGIBLE,
    ),
    Case(
        "whose backlog is too small for what is written",
        "replica",
        before(write_rate_bytes_s=1_000_000.0),
        "warning",
        tuple(
            f"{replica} is eligible, but: its backlog holds 1048576 bytes, and 4000000 bytes may be written before"
            " all replicas have reconnected after a switchover (1000000 bytes/s now)"
            for replica in (OF_R, OF_S)
        ),
    ),
    Case(
        "of another patch level",
        "replica",
        before(**own_reply(version=(7, 0, 5), compatible_version=(7, 0, 5))),
        "ok",
        BOTH_ELIGIBLE,
    ),
    Case("all are eligible", "fit_replicas", before(), "ok", ("2 of 2 replicas are eligible",), ""),
    Case(
        "one is enough",
        "fit_replicas",
        before(nodes=nodes(unreachable(R))),
        "ok",
        ("1 of 2 replicas is eligible",),
    ),
    Case(
        "two are wanted",
        "fit_replicas",
        before(nodes=nodes(unreachable(R)), thresholds={"min_fit_replicas": 2}),
        "critical",
        (
            "1 of 2 replicas is eligible, 2 are required (10.0.0.2:6379: it cannot be reached from here"
            " (Connection refused), but Sentinel 10.0.0.1:26379 reaches it)",
        ),
        "Check its bind and firewall. Behind NAT, set address_map.",
    ),
    Case(
        "more are wanted than there are",
        "fit_replicas",
        before(thresholds={"min_fit_replicas": 3}),
        "critical",
        ("2 of 2 replicas are eligible, 3 are required",),
        "Attach more replicas, or lower min_fit_replicas.",
    ),
    Case(
        "a failover disturbs them while it goes on",
        "fit_replicas",
        before([replace(views()[0], master=LEADING), *views()[1:]], nodes(unreachable(R), unreachable(S))),
        "warning",
        (
            "no replica could be checked (10.0.0.2:6379, 10.0.0.3:6379: each cannot be reached from here"
            " (Connection refused), but Sentinel 10.0.0.1:26379 reaches it) (a failover is in progress)",
        ),
    ),
    Case(
        "a master that an interrupted run has demoted sends no pings",
        "fit_replicas",
        before(
            nodes=nodes(
                replica_node(OM, role=Role("replica", 1000, R, "connect")),
                *(replica_node(it, info={"loading": "0", "master_last_io_seconds_ago": "34"}) for it in (R, S)),
            )
        ),
        "ok",
        ("2 of 2 replicas are eligible",),
        "",
    ),
    Case(
        "none is known",
        "fit_replicas",
        before(views(replicas=()), [master_node()]),
        "critical",
        ("no reachable Sentinel knows a replica of mymaster: there is nothing to promote",),
        "Attach a replica (an empty server, with replicaof in its configuration) and wait until Sentinel lists it, at most ten seconds.",
    ),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_checks_report_replica_eligibility_with_reason_and_remedy(case: Case) -> None:
    case.verify()
