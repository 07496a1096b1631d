# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the module decides from a snapshot and a request, with one row for each outcome."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import ErrorKind, RefusedError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.profile import Clients, Profile
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import NEVER_MS, ClientRow, Role
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.request import Request
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import NodeView, SentinelView, Snapshot
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.decide import decide
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.plan import Plan, PriorityOverride
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.write_pause import RoundTrips, with_distance
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.commands import PROBED_COMMANDS
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.markers import OVERRIDE_PRIORITY
from unit.builders import (
    L0,
    L1,
    L2,
    NAME,
    OM,
    S2,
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

ELSEWHERE = Address("10.0.0.99", 6379)


def plan(seen: Snapshot | None = None, **request: Any) -> Plan:
    return decide(seen or snapshot(), Request(NAME, **request))


def refusal(seen: Snapshot, **request: Any) -> RefusedError:
    with pytest.raises(RefusedError) as caught:
        decide(seen, Request(NAME, **request))
    return caught.value


def views(change: Callable[[SentinelView], SentinelView]) -> Snapshot:
    """A healthy deployment in which every Sentinel says one thing differently."""
    return snapshot([change(sentinel_view(address)) for address in (L0, L1, L2)])


def one_view(**changes: Any) -> Snapshot:
    """A healthy deployment in which the last Sentinel says something different."""
    return snapshot([sentinel_view(L0), sentinel_view(L1), sentinel_view(L2, **changes)])


def entries(**changes: Any) -> Snapshot:
    """A deployment in which R is the only replica that the Sentinels list, with these changes."""
    return views(lambda view: replace(view, replicas=(replica_entry(R, **changes),)))


def nodes(*changed: NodeView) -> Snapshot:
    """A healthy deployment, except for these nodes."""
    by_address = {node.address: node for node in (master_node(), replica_node(R), replica_node(S))}
    return snapshot(nodes={**by_address, **{node.address: node for node in changed}}.values())


def alone(node: NodeView) -> Snapshot:
    """A deployment in which R is the only replica. ``node`` is what R says of itself."""
    seen = entries()
    return replace(seen, nodes=(master_node(), node))


def gone(address: Address, code: str = "unreachable") -> NodeView:
    return NodeView(address, error="Connection refused", error_code=code, error_kind=ErrorKind.REFUSED)


def no_sentinel(code: str) -> Snapshot:
    return snapshot([SentinelView(L0, error="it does not answer", error_code=code)], nodes=[])


DOWN = frozenset({"master", "s_down", "o_down"})

REFUSALS: dict[str, tuple[str, Callable[[], Snapshot], dict[str, Any]]] = {
    "no Sentinel answers": ("sentinel_unreachable", lambda: no_sentinel("unreachable"), {}),
    "wrong password for Sentinel": ("sentinel_auth", lambda: no_sentinel("auth"), {}),
    "TLS to Sentinel": ("sentinel_tls", lambda: no_sentinel("tls"), {}),
    "Sentinel does not permit": ("sentinel_not_permitted", lambda: no_sentinel("not_permitted"), {}),
    "one Sentinel is down": (
        "sentinels_missing",
        lambda: snapshot([sentinel_view(L0), sentinel_view(L1), SentinelView(L2, error="x", error_code="unreachable")]),
        {},
    ),
    "fewer than are wanted": ("sentinels_missing", snapshot, {"min_sentinels": 4}),
    "one Sentinel refuses the login": (
        "sentinel_auth",
        lambda: snapshot([sentinel_view(L0), SentinelView(L1, error="x", error_code="auth")]),
        {},
    ),
    "unknown name": (
        "master_unknown",
        lambda: views(lambda view: replace(view, master=None, current=None, replicas=(), quorum_ok=False)),
        {},
    ),
    "one does not know the name": ("sentinels_disagree", lambda: one_view(master=None, current=None), {}),
    "they report two masters": ("sentinels_disagree", lambda: one_view(current=R), {}),
    "two epochs": ("sentinels_disagree", lambda: one_view(master=master_entry(config_epoch=7)), {}),
    "tilt": ("tilt", lambda: one_view(tilt=True), {}),
    "no quorum": ("no_quorum", lambda: one_view(quorum_ok=False, quorum_detail="NOQUORUM 1 usable"), {}),
    "no replica": ("no_replica", lambda: views(lambda view: replace(view, replicas=())), {}),
    "no address": ("master_unknown", lambda: views(lambda view: replace(view, current=None)), {}),
    "another master than expected": ("expected_master_mismatch", snapshot, {"expected_master": R}),
    "unknown target": ("target_unknown", snapshot, {"target": ELSEWHERE}),
    "target on a host to avoid": ("target_avoided", snapshot, {"target": R, "avoid": (OM.host, R.host)}),
    "target is the master, on a host to avoid": ("target_avoided", snapshot, {"target": OM, "avoid": (OM.host,)}),
    "all on hosts to leave": ("avoid_leaves_nobody", snapshot, {"avoid": (OM.host, R.host, S.host)}),
    "target down": ("target_down", lambda: entries(flags=frozenset({"slave", "s_down"})), {"target": R}),
    "target silent": ("target_down", lambda: entries(last_ok_ping_ms=5001), {"target": R}),
    "target of priority 0": ("target_never_promoted", lambda: entries(priority=0), {"target": R}),
    "target's own priority 0": (
        "target_never_promoted",
        lambda: alone(replica_node(R, link={"priority": 0})),
        {"target": R},
    ),
    "target not looked at": ("target_stale", lambda: entries(info_age_ms=NEVER_MS), {"target": R}),
    "target's link down for long": ("target_link_down", lambda: entries(link_down_ms=50_001), {"target": R}),
    "target's link down": ("target_link_down", lambda: alone(replica_node(R, link={"link_up": False})), {"target": R}),
    "target is a master": ("target_is_master", lambda: alone(master_node(R)), {"target": R}),
    "target chained": ("target_chained", lambda: alone(replica_node(R, link={"master": S})), {"target": R}),
    "target loading": ("target_loading", lambda: alone(replica_node(R, info={"loading": "1"})), {"target": R}),
    "target syncing": (
        "target_syncing",
        lambda: alone(replica_node(R, link={"sync_in_progress": True})),
        {"target": R},
    ),
    "target lagging": (
        "target_lagging",
        lambda: alone(replica_node(R, link={"applied_offset": 899})),
        {"target": R, "max_lag_bytes": 100},
    ),
    "nobody fit": ("no_suitable_replica", lambda: alone(replica_node(R, link={"link_up": False})), {}),
    "FAILOVER not permitted": (
        "sentinel_not_permitted",
        lambda: views(lambda view: replace(view, failover_refused="NOPERM no")),
        {},
    ),
    "master unreachable": ("node_unreachable", lambda: nodes(gone(OM)), {}),
    "master refuses the login": ("node_auth", lambda: nodes(gone(OM, "auth")), {"strategy": "fenced"}),
    "TLS to the master": ("node_tls", lambda: nodes(gone(OM, "tls")), {"strategy": "fenced"}),
    "master does not permit INFO": (
        "node_not_permitted",
        lambda: nodes(gone(OM, "not_permitted")),
        {"strategy": "fenced"},
    ),
    "target unreachable": ("node_unreachable", lambda: nodes(gone(R)), {"target": R}),
    "steered sibling unreachable": ("node_unreachable", lambda: nodes(gone(S)), {"target": R, "strategy": "fenced"}),
    "PAUSE not permitted": (
        "node_not_permitted",
        lambda: nodes(master_node(refused={"CLIENT PAUSE": "NOPERM no permission"})),
        {},
    ),
    "REPLICAOF renamed": (
        "command_unavailable",
        lambda: nodes(master_node(refused={"REPLICAOF": "ERR unknown command"})),
        {},
    ),
    "MULTI not permitted": ("node_not_permitted", lambda: nodes(master_node(refused={"MULTI": "NOPERM no"})), {}),
    "CONFIG SET not permitted on a sibling": (
        "node_not_permitted",
        lambda: nodes(replica_node(S, refused={"CONFIG SET": "NOPERM no"})),
        {"target": R, "strategy": "fenced", "promotion": "sentinel"},
    ),
    "server too old": ("server_too_old", lambda: nodes(master_node(compatible_version=(5, 0, 14))), {}),
    "target too old": ("server_too_old", lambda: nodes(replica_node(R, compatible_version=(5, 0, 14))), {}),
    "FAILOVER under way on the node": (
        "node_failover_in_progress",
        lambda: nodes(master_node(link={"failover_state": "waiting-for-sync"})),
        {},
    ),
    "replica-read-only no": ("replica_writable", lambda: nodes(master_node(config={"replica-read-only": "no"})), {}),
    "two masters": ("two_masters", lambda: nodes(master_node(S)), {"strategy": "fenced"}),
    "master is a replica of nobody known": (
        "master_is_replica",
        lambda: nodes(replica_node(OM, role=Role("replica", 1, ELSEWHERE, "connected"))),
        {},
    ),
    "no masterauth": (
        "masterauth_missing",
        lambda: nodes(replica_node(R, password_set=True), replica_node(S, password_set=True)),
        {},
    ),
    "COORDINATED unknown": ("strategy_unavailable", snapshot, {"strategy": "coordinated"}),
    "target cannot be steered": (
        "target_not_steerable",
        lambda: nodes(gone(S)),
        {"target": R, "strategy": "plain"},
    ),
}


@pytest.mark.parametrize("row", REFUSALS)
def test_unsafe_state_or_invalid_request_is_refused_with_code_and_remedy(row: str) -> None:
    code, seen, request = REFUSALS[row]
    error = refusal(seen(), **request)
    assert error.code == code
    assert error.outcome == "refused"
    assert error.message
    assert error.remedy
    assert error.seen["reasons"][0]["name"] == code


@pytest.mark.parametrize("strategy", ["auto", "coordinated"])
@pytest.mark.parametrize(
    "row", ["replica-read-only no", "no masterauth", "FAILOVER under way on the node", "two masters"]
)
def test_unsafe_demotion_is_refused_even_if_coordinated_failover_is_available(row: str, strategy: str) -> None:
    code, broken, _request = REFUSALS[row]
    seen = broken()
    seen = replace(seen, sentinels=tuple(replace(view, coordinated=True) for view in seen.sentinels))
    assert refusal(seen, strategy=strategy).code == code


def failed_handshake(address: Address, kind: ErrorKind) -> Snapshot:
    """A deployment of Valkey 9 whose master the module may not pause, and in which the handshake with one node fails."""
    seen = nodes(master_node(refused={"CLIENT PAUSE": "NOPERM"}))
    failed = replace(gone(address, "tls"), error_kind=kind)
    return replace(
        seen,
        sentinels=tuple(replace(view, coordinated=True) for view in seen.sentinels),
        nodes=tuple(failed if node.address == address else node for node in seen.nodes),
    )


@pytest.mark.parametrize("address", [OM, R, S], ids=str)
@pytest.mark.parametrize(
    ("kind", "remedy"), [(ErrorKind.CERTIFICATE_EXPIRED, "Renew"), (ErrorKind.CERTIFICATE_NOT_YET_VALID, "clock")]
)
def test_expired_or_not_yet_valid_certificate_prevents_coordinated_fallback(
    address: Address, kind: ErrorKind, remedy: str
) -> None:
    error = refusal(failed_handshake(address, kind))
    assert error.code == "node_tls"
    assert str(address) in error.message
    assert remedy in error.remedy


@pytest.mark.parametrize("kind", [ErrorKind.OTHER, ErrorKind.CERTIFICATE_NONCONFORMING])
def test_tls_failure_affecting_only_module_is_refused_and_offers_coordinated(kind: ErrorKind) -> None:
    with pytest.raises(RefusedError) as refused:
        plan(failed_handshake(OM, kind))
    assert (refused.value.code, "set strategy to coordinated" in refused.value.remedy) == ("node_tls", True)
    assert plan(failed_handshake(OM, kind), strategy="coordinated").strategy == "coordinated"


@pytest.mark.parametrize(("unasked", "is_refused"), [((), False), ((OM,), True), ((R,), True), ((S,), True)])
def test_auto_falls_back_to_coordinated_only_after_a_login_to_every_electable_node(
    unasked: tuple[Address, ...], is_refused: bool
) -> None:
    known = (master_node(refused={"CLIENT PAUSE": "NOPERM"}), replica_node(R), replica_node(S))
    seen = views(lambda v: replace(v, coordinated=True))
    seen = replace(seen, nodes=tuple(gone(it.address) if it.address in unasked else it for it in known))
    if is_refused:
        with pytest.raises(RefusedError) as refused:
            plan(seen)
        assert refused.value.code == "node_unreachable"
    assert plan(seen, strategy="coordinated" if is_refused else "auto").strategy == "coordinated"


def test_replica_seen_down_by_only_one_sentinel_gets_priority_override() -> None:
    seen = one_view(replicas=(replica_entry(R), replica_entry(S, flags=frozenset({"slave", "s_down"}))))
    it = plan(seen, target=R)
    assert [steer.address for steer in it.priority_overrides] == [S]
    assert (it.other_candidates, it.lagging) == ((), (S,))


def test_refusal_lists_all_reasons() -> None:
    error = refusal(one_view(tilt=True, quorum_ok=False, quorum_detail="NOQUORUM 1 usable"))
    assert [reason["name"] for reason in error.seen["reasons"]] == ["tilt", "no_quorum"]
    assert "TILT" in error.message
    assert "NOQUORUM" in error.message


def test_refusal_for_unreachable_master_adds_that_no_lossless_strategy_exists() -> None:
    error = refusal(nodes(gone(OM)))
    assert "no_lossless_way" in {reason["name"] for reason in error.seen["reasons"]}


# ---- move ----------------------------------------------------------------------------------------------------------


def test_healthy_deployment_gets_fenced_switchover_plan() -> None:
    it = plan()
    assert (it.action, it.strategy, it.old_master, it.new_master) == ("move", "fenced", OM, R)
    assert (it.other_candidates, it.others, it.lagging) == ((S,), (S,), ())
    assert (it.fence, it.priority_overrides, it.repairs) == ("pause", (), ())
    assert it.as_result()["expected_write_stop_ms"] <= 20
    assert [step for step in it.as_result()["steps"] if "pause writes" in step]


def with_blocked_clients(count: int) -> Snapshot:
    rows = (ClientRow(7, "", "10.7.0.1:5000", "app", "b", "blpop"),) * count
    return nodes(master_node(profile=Profile(clients=Clients({}, frozenset(), 0, rows=rows))))


def old_replicas_that_need_a_replica() -> Snapshot:
    config = {**replica_node(R).config, "min-replicas-to-write": "1"}
    old = {"version": (6, 0, 16), "compatible_version": (6, 0, 16), "config": config}
    return nodes(master_node(**old), replica_node(R, **old), replica_node(S, **old))


@pytest.mark.parametrize(
    ("seen", "options", "round_trip_ms", "cause"),
    [
        (snapshot, {}, 0, ""),
        (snapshot, {"promotion": "sentinel"}, 0, "Sentinel promotes"),
        (snapshot, {"strategy": "plain", "accept_loss": True}, 0, "only after ten seconds"),
        (lambda: views(lambda v: replace(v, coordinated=True)), {"strategy": "coordinated"}, 0, "leads the handover"),
        (old_replicas_that_need_a_replica, {}, 0, "has min-replicas-to-write"),
        (lambda: with_blocked_clients(20_000), {}, 70, "20000 connections"),
        (snapshot, {}, 200, "a round trip"),
    ],
)
def test_plan_says_in_one_line_why_it_expects_a_pause_of_over_a_second(
    seen: Callable[[], Snapshot], options: dict[str, Any], round_trip_ms: int, cause: str
) -> None:
    result = with_distance(plan(seen(), **options), RoundTrips(*[round_trip_ms] * 4)).as_result()
    assert (result["expected_write_stop_ms"] > 1000) == bool(cause)
    said = [note for note in result["notes"] if "write pause" in note and not note.startswith("warning: ")]
    assert [cause in note for note in said] == [True] * bool(cause)


@pytest.mark.parametrize(
    ("strategy", "seen", "expected"),
    [
        ("auto", snapshot, "fenced"),
        ("fenced", snapshot, "fenced"),
        ("plain", snapshot, "plain"),
        ("coordinated", lambda: views(lambda v: replace(v, coordinated=True)), "coordinated"),
        (
            "coordinated",
            lambda: replace(views(lambda v: replace(v, coordinated=True)), nodes=(gone(OM), gone(R))),
            "coordinated",
        ),
        ("auto", lambda: views(lambda v: replace(v, coordinated=True)), "fenced"),
        (
            "auto",
            lambda: replace(
                views(lambda v: replace(v, master=master_entry(flags=DOWN))),
                nodes=(gone(OM), replica_node(R), replica_node(S)),
            ),
            "plain",
        ),
        (
            "auto",
            lambda: replace(
                views(lambda v: replace(v, master=master_entry(flags=DOWN), coordinated=True)),
                nodes=(gone(OM), replica_node(R), replica_node(S)),
            ),
            "plain",
        ),
    ],
)
def test_strategy_depends_on_request_master_state_and_sentinel_support(
    strategy: str, seen: Callable[[], Snapshot], expected: str
) -> None:
    it = plan(seen(), strategy=strategy, accept_loss=strategy == "plain")
    assert (it.action, it.strategy) == ("move", expected)
    if expected != "fenced":
        assert it.as_result()["fence"] == ""


def test_plan_is_refused_if_only_some_sentinels_see_master_down() -> None:
    seen = snapshot(
        [sentinel_view(L0), sentinel_view(L1), sentinel_view(L2, master=master_entry(flags=DOWN))],
        nodes=[gone(OM), replica_node(R)],
    )
    assert refusal(seen).code == "master_seen"


def heard(ms: int, node: NodeView | None = None) -> Snapshot:
    """A deployment whose master the module cannot ask, but which the Sentinels heard so many milliseconds ago."""
    seen = views(lambda view: replace(view, master=master_entry(last_ok_ping_ms=ms)))
    return replace(seen, nodes=(node or gone(OM), replica_node(R), replica_node(S)))


@pytest.mark.parametrize(("ahead", "behind"), [(R, S), (S, R)])
def test_a_dead_master_is_replaced_by_the_replica_with_the_most_writes(ahead: Address, behind: Address) -> None:
    replicas = [
        replica_node(
            address,
            link={"link_up": False, "link_down_s": 9, "applied_offset": offset},
            config={"min-replicas-to-write": demanded, "min-replicas-max-lag": "10"},
        )
        for address, offset, demanded in ((ahead, 1000, "1"), (behind, 400, "0"))
    ]
    seen = replace(heard(9000), nodes=(gone(OM), *replicas))
    it = plan(seen, strategy="plain", expected_master=OM, avoid=(OM.host,))
    assert (it.new_master, [override.address for override in it.priority_overrides]) == (ahead, [behind])


def test_plain_failover_of_live_master_requires_accept_loss() -> None:
    error = refusal(snapshot(), strategy="plain", expected_master=OM)
    assert error.code == "loss_not_accepted"
    assert "accept_loss" in error.remedy
    assert refusal(heard(9000, gone(OM, "auth")), strategy="plain", expected_master=OM).code == "loss_not_accepted"
    assert plan(strategy="plain", accept_loss=True).strategy == "plain"


@pytest.mark.parametrize(
    ("ms", "expected", "allowed"), [(3000, OM, True), (2999, OM, False), (9000, None, False), (0, OM, False)]
)
def test_plain_failover_before_sdown_needs_expected_master_and_3s_without_ping_reply(
    ms: int, expected: Address | None, allowed: bool
) -> None:
    if allowed:
        assert plan(heard(ms), strategy="plain", expected_master=expected).strategy == "plain"
    else:
        error = refusal(heard(ms), strategy="plain", expected_master=expected)
        assert error.code == "master_not_down"
        assert ("strategy=plain" if ms >= 3000 else "by itself within seconds") in error.remedy


@pytest.mark.parametrize("avoid", [("10.9.9.9",), ("nobody", "10.0.0.99")])
def test_avoid_with_only_unknown_hosts_is_refused_listing_known_hosts(avoid: tuple[str, ...]) -> None:
    error = refusal(snapshot(), avoid=avoid)
    assert error.code == "avoid_unknown"
    assert "10.0.0.1, 10.0.0.2, 10.0.0.3" in error.message


def test_avoid_does_not_match_loopback_address_of_sentinel() -> None:
    here = Address("localhost", 26379)
    seen = snapshot(
        [sentinel_view(here), sentinel_view(L1)],
        identities={here: Address("127.0.0.1", 26379)},
        hosts={"localhost": ("127.0.0.1",)},
    )
    for avoid in ("localhost", "127.0.0.1"):
        error = refusal(seen, avoid=(avoid,))
        assert error.code == "avoid_unknown"
        assert "localhost" not in error.message.partition("its servers are on")[2]


def asked_at(*hosts: str, **changes: Any) -> Snapshot:
    """The nodes, and the Sentinels among themselves, use another network than the module."""
    views = [
        replace(sentinel_view(listed, **changes), address=Address(host, 26379))
        for listed, host in zip((L0, L1, L2), hosts, strict=True)
    ]
    return snapshot(views)


def test_avoid_matches_host_by_alternate_address_of_its_sentinel() -> None:
    seen = asked_at("192.168.0.1", "192.168.0.2", "192.168.0.3")
    assert plan(seen, avoid=("192.168.0.1",)).action == "move"
    assert plan(seen, avoid=("192.168.0.2",)).action == "nothing"
    assert refusal(seen, avoid=("192.168.0.1", "192.168.0.2", "192.168.0.3")).code == "avoid_leaves_nobody"


def test_avoid_does_not_match_alternate_sentinel_address_without_run_id() -> None:
    """Redis 6.0 does not tell its run id."""
    assert refusal(asked_at("192.168.0.1", "192.168.0.2", "192.168.0.3", run_id=""), avoid=("192.168.0.1",)).code == (
        "avoid_unknown"
    )


def test_replica_that_skipped_replicated_commands_is_chosen_last() -> None:
    skips = {"info": {"unexpected_error_replies": "2"}}
    one = plan(snapshot(nodes=(master_node(), replica_node(R, **skips), replica_node(S))))
    assert one.new_master == S
    assert f"{S} is preferred to {R}, which may lack writes" in one.notes[0]
    both = plan(snapshot(nodes=(master_node(), replica_node(R, **skips), replica_node(S, **skips))))
    assert both.new_master == R
    assert both.notes == (f"{R} may lack writes: it could not run commands of its master (2 so far), and skipped them",)


LED = {"flags": frozenset({"master", "failover_in_progress"}), "failover_state": "reconf_slaves"}


@pytest.mark.parametrize(
    ("expected", "request_of", "joins"),
    [
        (None, {}, True),
        (OM, {}, True),
        (R, {}, True),
        (S, {}, False),
        (S, {"target": R}, True),
        (S, {"target": OM}, False),
    ],
)
def test_running_failover_is_joined_only_if_matching_expected_master_or_target(
    expected: Address | None, request_of: dict[str, Any], joins: bool
) -> None:
    """It leads from OM to R."""
    leading = sentinel_view(L0, master=master_entry(**LED), current=R)
    seen = snapshot([leading, sentinel_view(L1), sentinel_view(L2)])
    if joins:
        assert plan(seen, expected_master=expected, **request_of).action == "join"
    else:
        error = refusal(seen, expected_master=expected, **request_of)
        assert error.code == "expected_master_mismatch"
        assert f"leads a failover away from {OM}, not {expected} as expected" in error.message


def test_avoid_needs_only_one_known_address() -> None:
    assert plan(avoid=("192.0.2.7", OM.host, "fe80::1")).action == "move"
    assert plan(avoid=("192.0.2.7", S.host)).action == "nothing"


def test_target_that_is_the_master_stays_if_another_host_is_avoided() -> None:
    assert plan(target=OM, avoid=(R.host,)).notes[-1] == f"{OM} is already the master"


def test_plain_strategy_plan_notes_possible_data_loss() -> None:
    assert any("lost" in note for note in plan(strategy="plain", accept_loss=True).notes)


@pytest.mark.parametrize(("write_pause", "fence"), [(True, "pause"), (False, "min_replicas")])
def test_fence_uses_client_pause_if_supported_else_min_replicas(write_pause: bool, fence: str) -> None:
    assert plan(nodes(master_node(write_pause=write_pause))).fence == fence


@pytest.mark.parametrize("write_pause", [True, False])
def test_only_commands_of_chosen_fence_type_need_permission(write_pause: bool) -> None:
    refused = {"CONFIG SET": "NOPERM"} if write_pause else {"CLIENT PAUSE": "NOPERM", "CLIENT UNPAUSE": "NOPERM"}
    assert plan(nodes(master_node(write_pause=write_pause, refused=refused))).strategy == "fenced"
    other = {"CLIENT UNPAUSE": "NOPERM"} if write_pause else {"CONFIG SET": "NOPERM"}
    assert refusal(nodes(master_node(write_pause=write_pause, refused=other))).code == "node_not_permitted"


@pytest.mark.parametrize(
    ("down_after_ms", "catch_up_s", "lease_ms", "budget_ms"),
    [
        (1000, 1.0, 250, 500),
        (1000, 0.2, 250, 200),
        (2000, 1.0, 500, 1000),
        (5000, 1.0, 1250, 1000),
        (5000, 60.0, 1250, 2500),
        (8000, 1.0, 2000, 1000),
        (30000, 1.0, 2000, 1000),
        (60000, 60.0, 2000, 30000),
    ],
)
def test_write_pause_limits_derive_from_down_after_and_catch_up_timeout(
    down_after_ms: int, catch_up_s: float, lease_ms: int, budget_ms: int
) -> None:
    seen = views(lambda view: replace(view, master=master_entry(down_after_ms=down_after_ms)))
    it = plan(seen, catch_up_timeout_s=catch_up_s)
    assert (it.lease_ms, it.fence_budget_ms) == (lease_ms, budget_ms)


def test_write_pause_length_uses_smallest_down_after_of_all_sentinels() -> None:
    assert plan(one_view(master=master_entry(down_after_ms=1000))).lease_ms == 250


# ---- who is promoted, who is steered -------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("priorities", "request_of", "chosen", "overridden"),
    [
        ({R: 100, S: 100}, {}, R, ()),
        ({R: 50, S: 100}, {}, R, ()),
        ({R: 100, S: 50}, {}, S, ()),
        ({R: 100, S: 50}, {"target": R}, R, (PriorityOverride(S, 50),)),
        ({R: 100, S: 100}, {"target": S}, S, (PriorityOverride(R, 100),)),
        ({R: 50, S: 100}, {"target": R}, R, ()),
        ({R: 100, S: 0}, {"target": R}, R, ()),
        ({R: 100, S: 0}, {}, R, ()),
        ({R: 0, S: 100}, {}, S, ()),
        ({R: 50, S: 100}, {"avoid": (OM.host, R.host)}, S, (PriorityOverride(R, 50),)),
        ({R: 100, S: 100}, {"avoid": (OM.host,)}, R, (PriorityOverride(S, 100),)),
        ({R: 100, S: 100 + OVERRIDE_PRIORITY}, {"target": R}, R, (PriorityOverride(S, 100),)),
    ],
)
def test_competing_replicas_get_priority_override_only_when_sentinel_promotes(
    priorities: dict[Address, int],
    request_of: dict[str, Any],
    chosen: Address,
    overridden: tuple[PriorityOverride, ...],
) -> None:
    seen = views(
        lambda view: replace(view, replicas=tuple(replica_entry(a, priority=p) for a, p in priorities.items()))
    )
    seen = replace(seen, nodes=(master_node(), *(replica_node(a, link={"priority": p}) for a, p in priorities.items())))
    it = plan(seen, promotion="sentinel", **request_of)
    assert (it.new_master, it.priority_overrides) == (chosen, overridden)
    for steer in it.priority_overrides:
        assert steer.raised - OVERRIDE_PRIORITY == steer.priority
    # The module promotes the chosen replica itself. The leading Sentinel accepts that, whichever replica it had chosen.
    it = plan(seen, **request_of)
    assert (it.new_master, it.priority_overrides, it.any_candidate) == (chosen, (), True)


def test_lagging_non_target_replica_is_deprioritized_instead_of_awaited() -> None:
    it = plan(nodes(replica_node(S, link={"applied_offset": 0})), target=R, max_lag_bytes=100)
    assert (it.other_candidates, it.lagging, it.priority_overrides) == ((), (S,), (PriorityOverride(S, 100),))
    assert any(str(S) in note for note in it.notes)


def test_replica_seen_down_by_all_sentinels_gets_no_priority_override() -> None:
    seen = views(
        lambda view: replace(view, replicas=(replica_entry(R), replica_entry(S, flags=frozenset({"slave", "s_down"}))))
    )
    it = plan(seen, target=R)
    assert (it.other_candidates, it.lagging, it.priority_overrides, it.others) == ((), (), (), (S,))


def test_tie_between_replicas_is_broken_by_run_id_like_sentinel() -> None:
    replicas = (
        replica_entry(R, run_id="b" * 40),
        replica_entry(S, run_id="A" * 40),
        replica_entry(S2, run_id="c" * 40),
    )
    seen = replace(views(lambda view: replace(view, replicas=replicas)), nodes=(*snapshot().nodes, replica_node(S2)))
    it = plan(seen)
    assert it.new_master == S
    assert it.other_candidates == (R, S2)


def mixed(**versions: tuple[int, int, int]) -> Snapshot:
    """A deployment in which R and S have these versions. The master runs Redis 7.0.15, and Sentinel would choose R."""
    nodes = [replica_node(address, version=versions[name]) for name, address in (("r", R), ("s", S))]
    return snapshot(nodes=(master_node(), *nodes))


@pytest.mark.parametrize(
    ("r", "s", "chosen"),
    [
        ((8, 2, 3), (7, 0, 2), S),
        ((8, 2, 3), (6, 2, 5), R),
        ((6, 2, 5), (8, 2, 3), S),
        ((7, 0, 2), (8, 2, 3), R),
        ((8, 2, 3), (8, 0, 2), R),
    ],
    ids=["own before newer", "newer before older", "older after newer", "own stays", "both newer"],
)
def test_equal_priority_replicas_rank_same_version_then_newer_then_older(
    r: tuple[int, int, int], s: tuple[int, int, int], chosen: Address
) -> None:
    it = plan(mixed(r=r, s=s))
    assert it.new_master == chosen
    by_sentinel = plan(mixed(r=r, s=s), promotion="sentinel")
    assert [steer.address for steer in by_sentinel.priority_overrides] == ([R] if chosen == S else []), (
        "Sentinel prefers R"
    )
    told = [note for note in it.notes if "for its version" in note]
    assert bool(told) == (chosen == S)
    if told:
        assert told[0].startswith(f"{S} is preferred to {R} for its version: redis {'.'.join(map(str, s))}, not redis")


def test_replica_priority_takes_precedence_over_version() -> None:
    nodes = (master_node(), replica_node(R, version=(8, 2, 3), link={"priority": 10}), replica_node(S))
    assert plan(snapshot(nodes=nodes)).new_master == R


def test_explicit_target_takes_precedence_over_version() -> None:
    it = plan(mixed(r=(8, 2, 3), s=(7, 0, 15)), target=R)
    assert it.new_master == R
    assert not any("for its version" in note for note in it.notes)


# ---- who leads -----------------------------------------------------------------------------------------------------


def test_first_listed_sentinel_is_preferred_leader_only_when_module_promotes() -> None:
    """If the module promotes, the leader hears of it first. If Sentinel promotes, the leader reports the old master for longer than the others."""
    assert plan().leaders == (L0, L1, L2)
    assert plan(promotion="sentinel").leaders == (L1, L2, L0)
    assert plan(strategy="plain", accept_loss=True).leaders == (L1, L2, L0)


@pytest.mark.parametrize(
    "unfit",
    [
        {"failover_refused": "NOPERM no"},
        {"replicas": (replica_entry(S),)},
        {"peers": (peer_entry(L0, flags=frozenset({"sentinel", "s_down"})), peer_entry(L1))},
    ],
)
def test_ineligible_sentinel_is_not_chosen_as_leader(unfit: dict[str, Any]) -> None:
    # Sentinels that do not reach each other are accepted only if losing writes is accepted, too.
    it = plan(one_view(**unfit), strategy="plain", accept_loss=True)
    assert (it.new_master, it.leaders) == (R, (L1, L0))


def test_the_first_leads_where_no_other_is_eligible() -> None:
    seen = snapshot([sentinel_view(L0), *(sentinel_view(a, failover_refused="NOPERM no") for a in (L1, L2))])
    assert plan(seen).leaders == plan(seen, promotion="sentinel").leaders == (L0,)


def test_min_sentinels_allows_plan_with_one_sentinel_down() -> None:
    down = peer_entry(L2, flags=frozenset({"sentinel", "s_down"}))
    seen = snapshot(
        [
            sentinel_view(L0, peers=(peer_entry(L1), down)),
            sentinel_view(L1, peers=(peer_entry(L0), down)),
            SentinelView(L2, error="Connection refused", error_code="unreachable"),
        ]
    )
    it = plan(seen, min_sentinels=2)
    assert it.leaders == (L0, L1)
    assert any(str(L2) in note for note in it.notes)
    assert refusal(seen, min_sentinels=3).code == "sentinels_missing"


# ---- nothing, repair, join, finish ---------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("request_of", "action"),
    [
        ({"target": OM}, "nothing"),
        ({"target": OM, "expected_master": R}, "nothing"),
        ({"avoid": (R.host,)}, "nothing"),
        ({"avoid": (OM.host,)}, "move"),
        ({"expected_master": OM}, "move"),
        ({"target": R, "expected_master": OM, "avoid": (OM.host,)}, "move"),
        ({"target": R, "avoid": (S.host,)}, "nothing"),
    ],
)
def test_target_avoid_and_expected_master_decide_between_switchover_and_no_op(
    request_of: dict[str, Any], action: str
) -> None:
    it = plan(**request_of)
    assert it.action == action
    if action == "nothing":
        assert it.notes
        assert it.as_result()["steps"] == []


def test_avoid_accepts_hostnames() -> None:
    seen = snapshot(hosts={"db1": (OM.host,), "db2": (R.host,)})
    assert plan(seen, avoid=("db2",)).action == "nothing"
    it = plan(seen, avoid=("db1", "db2"))
    assert (it.action, it.new_master) == ("move", S)


def test_target_and_expected_master_accept_hostnames() -> None:
    name = Address("db2", 6379)
    seen = snapshot(identities={name: R})
    assert plan(seen, target=name).new_master == R
    assert plan(snapshot(identities={name: OM}), expected_master=name).action == "move"


OVERRIDDEN = replica_node(
    S, config={"replica-priority": str(OVERRIDE_PRIORITY + 100)}, link={"priority": OVERRIDE_PRIORITY + 100}
)
FENCED = master_node(config={"min-replicas-to-write": "2000000001", "min-replicas-max-lag": "1000000010"})


def test_leftover_priority_override_gives_repair_only_plan() -> None:
    it = plan(nodes(OVERRIDDEN))
    assert it.action == "repair"
    assert [str(repair) for repair in it.repairs] == [f"restore on {S}: replica-priority 100"]


@pytest.mark.parametrize("request_of", [{"target": R}, {"avoid": (OM.host,)}, {"expected_master": OM}])
def test_leftover_priority_override_is_repaired_before_requested_switchover(request_of: dict[str, Any]) -> None:
    it = plan(nodes(OVERRIDDEN), **request_of)
    assert it.action == "move"
    assert it.repairs
    assert it.as_result()["steps"][0] == f"restore on {S}: replica-priority 100"


def test_leftover_fence_gives_plan_with_repair_and_switchover() -> None:
    it = plan(nodes(FENCED))
    assert it.action == "move"
    assert [str(repair) for repair in it.repairs] == [
        f"restore on {OM}: min-replicas-to-write 1, min-replicas-max-lag 10"
    ]


def test_a_failover_in_progress_is_joined() -> None:
    busy = master_entry(flags=frozenset({"master", "failover_in_progress"}), failover_state="wait_promotion")
    it = plan(one_view(master=busy), target=S)
    assert (it.action, it.leaders, it.old_master) == ("join", (L2,), OM)
    assert "wait_promotion" in it.notes[0]


DEMOTED = replica_node(OM, role=Role("replica", 1000, R, "connect"), link={"master": R, "link_up": False})


def test_plan_resumes_switchover_if_killed_run_demoted_master() -> None:
    it = plan(nodes(DEMOTED))
    assert (it.action, it.strategy, it.old_master, it.new_master) == ("finish", "fenced", OM, R)
    assert (it.others, it.leaders) == ((S,), (L0, L1, L2))


def test_module_announces_master_promoted_under_other_name_despite_reconfig_script() -> None:
    own, other = master_entry(client_reconfig_script="/bin/true"), master_entry(name="other", address=R)
    told = [sentinel_view(address, master=own, masters=(own, other)) for address in (L0, L1, L2)]
    it = plan(snapshot(told, nodes=(DEMOTED, master_node(R), replica_node(S))))
    assert (it.action, it.promoted, it.promotion) == ("finish", True, "program")


@pytest.mark.parametrize(
    ("is_master", "wish", "by"),
    [(True, "auto", "program"), (True, "sentinel", "sentinel"), (False, "auto", "sentinel")],
)
def test_reconfig_script_does_not_force_failover_if_replica_is_already_promoted(
    is_master: bool, wish: str, by: str
) -> None:
    told = [sentinel_view(it, master=master_entry(client_reconfig_script=True)) for it in (L0, L1, L2)]
    candidate = master_node(R) if is_master else replica_node(R)
    it = plan(snapshot(told, nodes=(DEMOTED, candidate, replica_node(S))), promotion=wish)
    assert (it.action, it.promotion) == ("finish", by)
    assert ("no Sentinel calls its client-reconfig-script as leader" in it.notes[-1]) == (by == "program")


def test_interrupted_switchover_is_resumed_even_if_another_target_is_requested() -> None:
    assert plan(nodes(DEMOTED), target=S).new_master == R
    assert plan(nodes(DEMOTED), expected_master=OM).action == "finish"


def test_interrupted_switchover_is_not_resumed_on_expected_master_mismatch() -> None:
    refused = refusal(nodes(DEMOTED), expected_master=S)
    assert (refused.code, f"expected_master={OM}" in refused.remedy) == ("expected_master_mismatch", True)
    assert refusal(nodes(DEMOTED), expected_master=S, target=S).code == "expected_master_mismatch"
    assert refusal(nodes(DEMOTED), expected_master=S, avoid=(R.host,)).code == "expected_master_mismatch"


@pytest.mark.parametrize("request_of", [{"target": R}, {"avoid": (OM.host,)}], ids=["target", "avoid"])
def test_resume_ignores_expected_master_if_result_satisfies_target_or_avoid(request_of: dict[str, Any]) -> None:
    assert plan(nodes(DEMOTED), expected_master=S, **request_of).action == "finish"


def test_interrupted_switchover_is_resumed_if_target_is_already_promoted() -> None:
    assert plan(nodes(DEMOTED, master_node(R))).action == "finish"


def test_resume_is_refused_if_target_is_unreachable_or_follows_another_master() -> None:
    heir = replica_node(R, role=Role("replica", 1, ELSEWHERE, "connected"))
    assert refusal(nodes(DEMOTED, heir)).code == "master_is_replica"
    assert refusal(nodes(DEMOTED, gone(R))).code == "master_is_replica"


@pytest.mark.parametrize("request_of", [{"target": OM}, {"avoid": (R.host,)}, {}], ids=["target", "avoid", "repair"])
def test_no_op_or_repair_is_refused_if_reported_master_is_replica(request_of: dict[str, Any]) -> None:
    seen = nodes(DEMOTED, gone(R), OVERRIDDEN)
    assert refusal(seen, **request_of).code == "master_is_replica"


def test_plan_is_no_op_if_target_is_current_but_unreachable_master() -> None:
    assert plan(nodes(gone(OM)), target=OM).action == "nothing"


def test_permission_probe_labels_match_probed_commands() -> None:
    for name, command in PROBED_COMMANDS.items():
        assert " ".join(map(str, command)).startswith(name)


@pytest.mark.parametrize("strategy", ["plain", "coordinated"])
def test_unfenced_strategies_deprioritize_replica_on_avoided_host(strategy: str) -> None:
    """Sentinel chooses by itself, and R is first in its order, although R is to be avoided."""
    replicas = (replica_entry(R, priority=50), replica_entry(S))
    seen = views(lambda view: replace(view, replicas=replicas, coordinated=True))
    seen = replace(seen, nodes=(master_node(), replica_node(R, link={"priority": 50}), replica_node(S)))
    it = plan(seen, strategy=strategy, accept_loss=True, avoid=(OM.host, R.host))
    assert it.new_master == S
    assert it.priority_overrides == (PriorityOverride(R, 50),)


def test_a_replica_that_would_refuse_writes_is_not_chosen() -> None:
    greedy = {"replica-priority": "100", "min-replicas-to-write": "3", "min-replicas-max-lag": "10"}
    seen = nodes(replica_node(R, config=greedy))
    assert plan(seen).new_master == S
    assert refusal(seen, target=R).code == "min_replicas"


def demanding(of_r: int, of_s: int, **changes_of_r: Any) -> Snapshot:
    """A deployment in which Sentinel prefers R, and the replicas have these values of ``min-replicas-to-write``."""

    def config(count: int, priority: int) -> dict[str, str]:
        return {"replica-priority": str(priority), "min-replicas-to-write": str(count), "min-replicas-max-lag": "10"}

    replicas = (replica_entry(R, priority=10), replica_entry(S))
    preferred = replica_node(R, link={"priority": 10}, config=config(of_r, 10), **changes_of_r)
    seen = views(lambda view: replace(view, replicas=replicas, coordinated=True))
    return replace(seen, nodes=(master_node(), preferred, replica_node(S, config=config(of_s, 100))))


@pytest.mark.parametrize("strategy", ["fenced", "coordinated", "plain"])
def test_replica_that_would_refuse_writes_gets_priority_override(strategy: str) -> None:
    it = plan(demanding(3, 1), strategy=strategy, promotion="sentinel", accept_loss=strategy == "plain")
    assert (it.new_master, it.priority_overrides) == (S, (PriorityOverride(R, 10),))
    assert R not in it.other_candidates


UNFIT: dict[str, dict[str, Any]] = {
    "too small": {"config": {"maxmemory": "1000"}},
    "nearly full": {"config": {"maxmemory": "2100"}},
    "lagging": {"link": {"applied_offset": 1}},
}


def without_a_pause(unfit: str, **changes_of_r: Any) -> Snapshot:
    """A deployment of Valkey 9 whose master the module may not pause, and in which Sentinel may choose the unfit R."""
    info = {"loading": "0", "used_memory": "2000", "maxmemory_policy": "allkeys-lru"}
    master = master_node(info=info, refused={"CLIENT PAUSE": "NOPERM"})
    seen = views(lambda view: replace(view, coordinated=True))
    return replace(seen, nodes=(master, replica_node(R, **UNFIT[unfit], **changes_of_r), replica_node(S)))


@pytest.mark.parametrize("unfit", UNFIT)
def test_a_fallback_to_coordinated_steers_sentinel_away_from_an_unfit_replica(unfit: str) -> None:
    it = plan(without_a_pause(unfit), max_lag_bytes=10)
    assert (it.strategy, it.new_master, it.priority_overrides) == ("coordinated", S, (PriorityOverride(R, 100),))


@pytest.mark.parametrize("unfit", ["too small", "nearly full"])
def test_coordinated_fallback_needs_accept_loss_if_small_replica_cannot_be_deprioritized(unfit: str) -> None:
    seen = without_a_pause(unfit, refused={"CONFIG SET": "NOPERM"})
    refused = refusal(seen)
    assert refused.code == "target_not_steerable"
    assert f"set replica-priority 0 on the replicas that must not become the master: {R}" in refused.remedy
    assert plan(seen, accept_loss=True).strategy == "coordinated"


def test_coordinated_fallback_proceeds_if_lagging_replica_cannot_be_deprioritized() -> None:
    """The master waits for the replica to catch up, so no data are at risk."""
    it = plan(without_a_pause("lagging", refused={"CONFIG SET": "NOPERM"}), max_lag_bytes=10)
    assert (it.strategy, it.priority_overrides) == ("coordinated", ())


def test_switchover_proceeds_if_replica_with_unmet_min_replicas_cannot_be_deprioritized() -> None:
    it = plan(demanding(3, 1, refused={"CONFIG SET": "NOPERM"}))
    assert (it.new_master, it.priority_overrides) == (S, ())


@pytest.mark.parametrize(
    ("used", "expected"), [("58", None), ("59", "node_clients"), ("60", "node_clients"), ("", None)]
)
def test_plan_is_refused_when_master_is_near_maxclients(used: str, expected: str | None) -> None:
    full = master_node(info={"loading": "0", "maxclients": "60", "connected_clients": used})
    if expected is None:
        assert plan(nodes(full)).strategy == "fenced"
    else:
        refused = refusal(nodes(full))
        assert refused.code == expected
        assert "up to 3 at a time" in refused.remedy


@pytest.mark.parametrize(
    ("version", "down_after_ms", "if_killed_ms", "if_left_alone"),
    [
        ((7, 0, 0), 1000, 31_000, "Sentinel normally promotes a replica by itself within 31 s of the demotion"),
        ((6, 2, 6), 4000, 34_000, "Sentinel normally promotes a replica by itself within 34 s"),
        ((6, 2, 6), 3999, None, "the write pause may never end"),
        ((6, 0, 16), 5000, None, "Sentinel normally promotes a replica by itself within 35 s"),
    ],
)
def test_plan_bounds_write_outage_after_kill_only_if_sentinel_can_end_it(
    version: tuple[int, int, int], down_after_ms: int, if_killed_ms: int | None, if_left_alone: str
) -> None:
    """Before 6.2.6 Sentinel replaces a demoted master, too. But a run that is killed before the demotion leaves its fence."""
    same: dict[str, Any] = {"version": version, "compatible_version": version, "write_pause": version >= (6, 2, 6)}
    seen = views(lambda view: replace(view, master=master_entry(down_after_ms=down_after_ms)))
    made = plan(replace(seen, nodes=(master_node(**same), replica_node(R, **same), replica_node(S, **same))))
    assert made.as_result()["write_stop_if_killed_ms"] == if_killed_ms
    assert made.if_left_alone.startswith(if_left_alone)


REPLACED = SentinelView(Address(L2.host, 0), error="Connection refused", error_code="unreachable")


def test_refusal_advises_forgetting_stale_entry_of_sentinel_with_new_run_id() -> None:
    seen = snapshot([*snapshot().sentinels, REPLACED])
    refused = refusal(seen)
    assert refused.code == "sentinels_missing"
    assert refused.message.startswith(f"a Sentinel on {L2.host} came back with another run id")
    assert refused.remedy.startswith("Let the Sentinels forget")
    assert plan(seen, min_sentinels=3).action == "move"


def test_duplicate_sentinel_run_id_is_reported_before_missing_quorum() -> None:
    assert refusal(one_view(quorum_ok=False)).code == "no_quorum"
    assert refusal(one_view(quorum_ok=False, run_id=sentinel_view(L0).run_id)).code == "sentinel_ids"


def test_duplicate_sentinel_run_id_is_reported_before_missing_sentinel() -> None:
    copied = one_view(run_id=sentinel_view(L0).run_id)
    assert refusal(snapshot([*copied.sentinels, REPLACED])).code == "sentinel_ids"
