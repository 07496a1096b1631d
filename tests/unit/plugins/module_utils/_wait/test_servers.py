# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether servers that were away are back: a row for each thing that can be missing, and how long the wait lasts."""

from __future__ import annotations

from dataclasses import replace
from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.options import ConnectionOptions
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.pool import ConnectionPool
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import (
    AuthError,
    ErrorKind,
    LinkError,
    RefusedError,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import NodeView, SentinelView, Snapshot
from ansible_collections.redis_ha.sentinel.plugins.module_utils._wait.deadline import Verdict
from ansible_collections.redis_ha.sentinel.plugins.module_utils._wait.servers import (
    SILENT,
    WAIT_REMEDY,
    Expected,
    Missing,
    ServersWait,
    everything,
    gave_up,
    lasting_disagreement,
    missing,
    progress_token,
)
from ansible_collections.redis_ha.sentinel.plugins.modules import wait_for_servers
from unit.builders import (
    L0,
    L1,
    L2,
    NAME,
    OM,
    R,
    S,
    master_entry,
    master_node,
    peer_entry,
    replica_entry,
    replica_node,
    sentinel_view,
    snapshot,
)

ALL = Expected((OM, R, S), (L0, L1, L2))


def with_node(node: NodeView) -> Snapshot:
    nodes = {OM: master_node(), R: replica_node(R), S: replica_node(S)}
    return snapshot(nodes={**nodes, node.address: node}.values())


def with_sentinel(**changes: Any) -> Snapshot:
    return snapshot([sentinel_view(L0, **changes), sentinel_view(L1), sentinel_view(L2)])


def unasked(address: Address) -> SentinelView:
    return SentinelView(address, error="connection refused", error_code="unreachable")


def test_healthy_deployment_has_no_missing_servers() -> None:
    assert missing(snapshot(), ALL, 0) == []
    assert missing(snapshot(), everything(snapshot()), 0) == []


@pytest.mark.parametrize(("announced", "waits"), [("0", False), ("1", True)])
def test_wait_does_not_require_sentinels_to_list_unannounced_replica(announced: str, waits: bool) -> None:
    views = [sentinel_view(address, replicas=(replica_entry(R),)) for address in (L0, L1, L2)]
    hidden = replica_node(S, info={"loading": "0", "replica_announced": announced})
    assert bool(missing(snapshot(views, (master_node(), replica_node(R), hidden)), ALL, 0)) == waits


def test_wait_ignores_stale_entry_of_sentinel_with_new_run_id() -> None:
    seen = snapshot([*snapshot().sentinels, unasked(Address(L2.host, 0))])
    assert missing(seen, everything(seen), 0) == []


LOOPBACKS = {L0: Address("127.0.0.1", 26379), L1: Address("127.0.0.1", 26380)}


def asked_at_loopback(count: int, tells_run_id: bool, **changes_of_l2: Any) -> Snapshot:
    """So many Sentinels were asked at an address that they do not announce."""
    asked = dict(list(LOOPBACKS.items())[:count])
    views = (sentinel_view(L0), sentinel_view(L1), sentinel_view(L2, **changes_of_l2))
    return snapshot(
        replace(it, address=asked.get(it.address, it.address), run_id=it.run_id if tells_run_id else "") for it in views
    )


@pytest.mark.parametrize("tells_run_id", [True, False])
@pytest.mark.parametrize("count", [1, 2])
def test_sentinel_queried_on_loopback_is_matched_to_its_announced_address(count: int, tells_run_id: bool) -> None:
    seen = asked_at_loopback(count, tells_run_id)
    assert missing(seen, everything(seen), 0) == missing(seen, ALL, 0) == []


@pytest.mark.parametrize("count", [1, 2])
@pytest.mark.parametrize("row", [(), (peer_entry(L0, flags=frozenset({"sentinel", "s_down"})),)], ids=["none", "down"])
def test_sentinel_queried_on_loopback_is_awaited_until_all_peers_see_it(count: int, row: tuple[Any, ...]) -> None:
    seen = asked_at_loopback(count, False, peers=(*row, peer_entry(L1)))
    (found,) = missing(seen, everything(seen), 0)
    assert found.sentence == f"{NAME}: {L2} is a Sentinel that does not see {LOOPBACKS[L0]} up yet"


CASES: dict[str, tuple[Snapshot, str]] = {
    "a node is down": (with_node(NodeView(S, error="refused")), f"{S} cannot be reached from here (refused)"),
    "nobody lists it": (snapshot(nodes=[master_node(), replica_node(R)]), f"{S} is listed by no reachable Sentinel"),
    "it loads": (with_node(replica_node(S, info={"loading": "1"})), f"{S} is loading its data"),
    "it came back as a master": (with_node(master_node(S)), f"{S} is a second master"),
    "the master is none": (with_node(replica_node(OM)), f"{OM} is reported as master but is a replica"),
    "it follows another": (with_node(replica_node(S, link={"master": R})), f"{S} follows {R}"),
    "its link is down": (with_node(replica_node(S, link={"link_up": False})), f"{S} has no link to {OM}"),
    "it is in a full synchronization": (
        with_node(replica_node(S, link={"link_up": False, "sync_in_progress": True, "sync_read_bytes": 2048})),
        "2,048 bytes received",
    ),
    "it is behind": (with_node(replica_node(S, link={"applied_offset": 100})), f"{S} is 900 bytes behind"),
    "a Sentinel is down": (
        snapshot([unasked(L0), sentinel_view(L1), sentinel_view(L2)]),
        f"{L0} is a Sentinel that cannot be queried",
    ),
    "a Sentinel is listed by none": (
        snapshot([sentinel_view(L1), sentinel_view(L2)]),
        f"{L0} is a Sentinel that no reachable Sentinel lists",
    ),
    "a Sentinel forgot the master": (with_sentinel(master=None, current=None), "does not know this master"),
    "a Sentinel leads a failover": (
        with_sentinel(master=master_entry(flags=frozenset({"master", "failover_in_progress"}))),
        "still running a failover",
    ),
    "a Sentinel sees the master down": (
        with_sentinel(master=master_entry(flags=frozenset({"master", "s_down"}))),
        "sees the master down",
    ),
    "a Sentinel reconnects to the master": (
        with_sentinel(master=master_entry(flags=frozenset({"master", "disconnected"}))),
        f"{L0} is a Sentinel that has no connection to the master yet",
    ),
    "a Sentinel does not list a replica": (
        with_sentinel(replicas=(replica_entry(R),)),
        f"{L0} is a Sentinel that does not see {S} up yet",
    ),
    "a Sentinel sees a replica down": (
        with_sentinel(replicas=(replica_entry(R), replica_entry(S, flags=frozenset({"slave", "s_down"})))),
        f"does not see {S} up yet",
    ),
    "a Sentinel sees a link down": (
        with_sentinel(replicas=(replica_entry(R), replica_entry(S, link_up=False))),
        f"does not see {S} up yet",
    ),
    "a Sentinel does not see another": (
        with_sentinel(peers=(peer_entry(L1), peer_entry(L2, flags=frozenset({"sentinel", "s_down"})))),
        f"does not see {L2} up yet",
    ),
    "a Sentinel has no quorum": (
        with_sentinel(quorum_ok=False, quorum_detail="NOQUORUM"),
        "without a quorum: NOQUORUM",
    ),
    "the Sentinels disagree": (with_sentinel(current=R), f"some Sentinels report {R}"),
}


@pytest.mark.parametrize("case", CASES)
def test_unready_server_is_reported_with_master_name_cause_and_remedy(case: str) -> None:
    seen, text = CASES[case]
    rows = missing(seen, ALL, 0)
    assert any(text in row.sentence for row in rows), [row.sentence for row in rows]
    assert all(row.master_name == NAME and row.remedy for row in rows)


def test_replica_within_allowed_lag_counts_as_ready() -> None:
    assert missing(with_node(replica_node(S, link={"applied_offset": 100})), ALL, 900) == []


def test_progress_token_changes_as_full_resync_advances() -> None:
    def at(received: int) -> str:
        link = {"link_up": False, "sync_in_progress": True, "sync_read_bytes": received}
        seen = with_node(replica_node(S, link=link))
        return progress_token({NAME: seen}, missing(seen, ALL, 0))

    assert at(10) == at(10) != at(20)


def test_progress_token_changes_while_node_loads_but_not_while_unreachable() -> None:
    def mark(seen: Snapshot) -> str:
        return progress_token({NAME: seen}, missing(seen, ALL, 0))

    def loading(node: Address, loaded: str) -> Snapshot:
        info = {"loading": "1", "loading_loaded_bytes": loaded}
        return with_node((master_node if node == OM else replica_node)(node, info=info))

    def silent(silence_ms: int) -> Snapshot:
        views = [sentinel_view(it, master=master_entry(last_ok_ping_ms=silence_ms)) for it in (L0, L1, L2)]
        return snapshot(views, [NodeView(OM, error="refused"), replica_node(R), replica_node(S)])

    assert [mark(loading(node, "1")) != mark(loading(node, "2")) for node in (OM, S)] == [True, True]
    assert mark(silent(5000)) == mark(silent(9000))


def test_failed_wait_message_starts_with_deployment_state_and_has_one_remedy() -> None:
    rows = [row.as_result() for row in missing(with_node(master_node(S)), ALL, 0)]
    told = gave_up(Verdict.STALLED, {"missing": rows}, 30.0)
    assert told["msg"].startswith("mymaster: Two nodes are masters: ")
    assert told["remedy"] == rows[0]["remedy"]


def look(text: str = "x") -> dict[str, Any]:
    rows = [{"master_name": NAME, "server": str(S), "detail": text, "remedy": "Start it."}] if text else []
    return {"settled": not rows, "missing": rows, "mark": text}


def test_wait_continues_until_settled_stalled_or_timed_out() -> None:
    deadline = ServersWait(100.0, 10.0)
    assert deadline.assess(0.0, look("down"))[0] == Verdict.WAIT
    assert deadline.assess(9.0, look("loads"))[0] == Verdict.WAIT
    assert deadline.assess(18.0, look("loads"))[0] == Verdict.WAIT
    assert deadline.assess(19.0, look("loads"))[0] == Verdict.STALLED
    assert deadline.assess(100.0, look("links"))[0] == Verdict.TIMED_OUT
    assert deadline.assess(100.0, look(""))[0] == Verdict.SETTLED


def test_progress_is_logged_on_change_and_is_otherwise_a_short_sign_of_life() -> None:
    deadline = ServersWait(100.0, 100.0, report_interval_s=10.0)
    lines = [
        "".join(deadline.assess(at_s, look(text))[1])
        for at_s, text in ((0, "down"), (1, "down"), (2, "loads 1 %"), (4, "loads 2 %"), (12, "loads 9 %"), (13, ""))
    ]
    assert [bool(line) for line in lines] == [True, False, True, False, True, True]
    stuck = ServersWait(100.0, 100.0)
    told = [line for at_s in range(40) for line in stuck.assess(at_s, look(f"has been silent for {at_s} s"))[1]]
    assert told[1:] == [f"   30.0 s  still waiting for {S}"]
    assert lines[0].strip() == f"0.0 s  waiting: {NAME}: {S} down"
    assert lines[5].strip() == "13.0 s  everything is back"


def test_failed_wait_lists_first_three_findings_and_counts_the_rest() -> None:
    rows = [
        {"master_name": f"m{number}", "server": "a:1", "detail": "down", "remedy": "Start it."} for number in range(5)
    ]
    told = gave_up(Verdict.STALLED, {"missing": rows}, 30.0)
    assert told["error"] == "servers_stalled"
    assert (
        told["msg"]
        == "Gave up after 30 s: no progress within stall_timeout. Not ready: m0: a:1 down; m1: a:1 down; m2: a:1 down; and 2 more. Start it."
    )
    assert gave_up(Verdict.TIMED_OUT, {"missing": rows}, 30.0)["error"] == "servers_timeout"


def test_findings_list_unreachable_servers_first() -> None:
    seen_by = [
        (f"192.0.2.{number}:26379", "does not see 192.0.2.5:26379 up yet", WAIT_REMEDY) for number in range(1, 4)
    ]
    silent = [("192.0.2.5:26379", "does not answer", SILENT), ("192.0.2.5:6379", "does not answer", SILENT)]
    rows = [
        {"master_name": name, "server": server, "detail": detail, "remedy": remedy, "silent": remedy == SILENT}
        for name in ("cart", "shop")
        for server, detail, remedy in [*seen_by, *silent]
    ]
    told = gave_up(Verdict.STALLED, {"missing": rows}, 30.0)["msg"]
    assert (
        "Not ready: cart: 192.0.2.5:26379 does not answer; cart: 192.0.2.5:6379 does not answer; shop: 192.0.2.5:26379"
        in told
    )
    assert told.partition("; and 7 more. ")[2].startswith(SILENT), "what helps is about the cause"


# ---- Sentinels that do not answer yet ---------------------------------------------------------------------------------


def look_at(error: LinkError, monkeypatch: pytest.MonkeyPatch) -> dict[str, Any]:
    """Look once without ``expected``, while the only named Sentinel gives this error."""
    monkeypatch.setattr(ConnectionPool, "gather", lambda _pool, keys, _ask: dict.fromkeys(keys, error))
    pool = ConnectionPool(ConnectionOptions((L0,)))
    try:
        options = {"expected": {}, "max_lag_bytes": 0, "rewrite_config": True, "timeout": 60}
        module: Any = SimpleNamespace(
            params={**options, "_watch": {}, "_holds": {}, "_sentinel_set": {}, "_config_set": None}
        )
        return wait_for_servers.poll(module, pool)
    finally:
        pool.close()


def test_a_sentinel_that_has_not_started_is_waited_for(monkeypatch: pytest.MonkeyPatch) -> None:
    seen = look_at(LinkError(str(L0), "Connection refused"), monkeypatch)
    assert (seen["settled"], seen["error"]) == (False, None)
    (row,) = seen["missing"]
    assert (row["master_name"], row["server"], row["remedy"]) == (None, str(L0), SILENT)
    verdict, lines = ServersWait(60, 10).assess(0, seen)
    assert (verdict, lines) == (
        Verdict.WAIT,
        [f"    0.0 s  waiting: {L0} is a Sentinel that cannot be queried (Connection refused)"],
    )


def test_wait_fails_immediately_on_sentinel_authentication_error(monkeypatch: pytest.MonkeyPatch) -> None:
    with pytest.raises(RefusedError, match="wrong password"):
        look_at(AuthError(str(L0), "wrong password"), monkeypatch)


def test_a_stalled_server_is_not_to_be_started(monkeypatch: pytest.MonkeyPatch) -> None:
    stalled: dict[str, Any] = {"error": "timed out", "error_code": "unreachable", "error_kind": ErrorKind.NO_REPLY}
    (node,) = missing(with_node(NodeView(S, **stalled)), ALL, 0)
    (sentinel,) = missing(snapshot([sentinel_view(L0), sentinel_view(L1), SentinelView(L2, **stalled)]), ALL, 0)
    (only_sentinel,) = look_at(LinkError(str(L0), "timed out", kind=ErrorKind.NO_REPLY), monkeypatch)["missing"]
    for row in (node.as_result(), sentinel.as_result(), only_sentinel):
        assert row["silent"]
        assert "stalled, not down" in row["remedy"]
        assert "Start" not in row["remedy"]


@pytest.mark.parametrize(
    ("own", "waits"),
    [({"run_id": "new"}, True), ({"run_id": "", "uptime_s": 0}, True), ({"run_id": "", "uptime_s": 1}, False)],
)
def test_wait_goes_on_until_the_others_have_heard_of_a_sentinels_new_id(own: dict[str, Any], waits: bool) -> None:
    assert bool(missing(with_sentinel(**own), ALL, 0)) == waits


@pytest.mark.parametrize(
    ("entry", "is_lasting"),
    [
        (master_entry(address=R), True),
        (master_entry(address=R, config_epoch=master_entry().config_epoch + 1), False),
        (master_entry(), False),
    ],
)
def test_only_a_disagreement_within_one_epoch_ends_the_wait(entry: Any, is_lasting: bool) -> None:
    found = lasting_disagreement(with_sentinel(master=entry, current=entry.address, config_file="/etc/s.conf"))
    assert (f"Sentinel {L0} reports {R}, from its file /etc/s.conf." in found.get("msg", "")) == is_lasting


def test_flickering_view_of_a_node_that_is_not_back_is_no_progress() -> None:
    node, seen = Missing(NAME, str(S), "is down", ""), {NAME: snapshot()}
    unseen = Missing(NAME, str(L0), f"is a Sentinel that does not see {S} up yet", "")
    assert progress_token(seen, [node, unseen]) == progress_token(seen, [node])
    assert progress_token(seen, [unseen]) != progress_token(seen, [])
