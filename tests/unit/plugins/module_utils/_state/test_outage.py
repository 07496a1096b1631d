# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The outage rule. Each row changes one thing in an outage, and that one thing decides the next step."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.diagnosis import state_result
from ansible_collections.redis_ha.sentinel.plugins.module_utils._health.main import examine
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import ErrorKind
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.info_cache import CachedInfo, InfoCache
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.profile import Profile
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import Position, Role
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.request import Request
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import NodeView, SentinelView
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.turn import wait_for
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.lost_master import (
    closed_link_s,
    is_stalled,
    may_still_take_writes,
    why_replicas_may_be_older,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.markers import OVERRIDE_PRIORITY
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.outage import Step, assess_outage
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
from unit.situations import GONE, before, unreachable

SILENT_S = 20
DOWN = frozenset({"master", "s_down", "disconnected"})
NOT_DOWN = frozenset({"master", "disconnected"})
TIMEOUT = ErrorKind.NO_CONTACT


def replica(address=R, closed_s=SILENT_S, last_io_s=None, state="connect", info=(), link=(), **changes):
    """A replica whose link has been closed for ``closed_s``, or is up and had traffic ``last_io_s`` ago."""
    is_up = last_io_s is not None
    own = {"link_up": is_up, "link_down_s": -1 if is_up else closed_s, **dict(link)}
    fields = {"uptime_in_seconds": "9000", "db0": "keys=5", **dict(info)}
    fields |= {"master_last_io_seconds_ago": str(last_io_s if is_up else -1)}
    return replica_node(address, link=own, info=fields, role=Role("replica", 1000, OM, state), **changes)


def outage(kind=ErrorKind.REFUSED, replicas=None, quorum=3, neighbour=ErrorKind.REFUSED, hello_s=SILENT_S, **more):
    """The master and the Sentinel on its host last answered 20 s ago. With ``quorum`` 2, Sentinel can fail over."""
    replicas = [replica()] if replicas is None else replicas
    entry = {"flags": DOWN, "last_ok_ping_ms": 1000 * SILENT_S, "quorum": quorum, **more.get("entry", {})}
    rows = more.get("rows", tuple(replica_entry(it.address) for it in replicas))
    lost = more.get("lost", L0)
    views = [
        sentinel_view(
            address,
            master=master_entry(**{**entry, **changes}),
            replicas=rows,
            peers=(peer_entry(lost, last_hello_ms=int(1000 * hello_s)), peer_entry(L1 if address == L2 else L2)),
            **more.get("view", {}),
        )
        for address, changes in ((L1, {}), (L2, more.get("second", {})))
    ]
    gone = SentinelView(lost, "no", "unreachable", neighbour)
    return snapshot([gone, *views], [NodeView(OM, "no", more.get("code", "unreachable"), kind), *replicas])


def cached(ahead=0, age_s=SILENT_S + 5, replid=None, master=OM, **fields):
    """Sentinel's last INFO of the master, whose offset is ``ahead`` of the replica's."""
    own = replica().replication
    return CachedInfo(master, -1000 * age_s, Position(replid or own.replid, own.offset + ahead), **fields)


def remembering(seen, *infos, **fields):
    return replace(seen, info_cache=InfoCache(infos, **fields))


def in_tilt(seen):
    """The last Sentinel is in TILT, so it does not see the master down."""
    view = seen.sentinels[-1]
    tilted = replace(view, tilt=True, master=replace(view.master, flags=NOT_DOWN, down_for_ms=0))
    return replace(seen, sentinels=(*seen.sentinels[:-1], tilted))


RAISED = {"priority": OVERRIDE_PRIORITY + 100}
DIED_LOADING = remembering(outage(replicas=[replica(closed_s=40)]), cached(replid="new", is_loading=True))
TIMED_OUT = outage(replicas=[replica(closed_s=5, state="connecting")])
UNDATED = {"run_id": "", "last_ping_sent_ms": 1000 * SILENT_S}
RESTARTED = {"closed_s": -1, "link": {"backlog_active": False}}
PROMOTED = {"second_offset": 901, "replid2": "c" * 40}
KEPT = {"masteruser": "redis_ha.sentinel:hold:1:100:"}
SHORT_TIMEOUT = Profile(settings={"repl-timeout": "15"})
START, REPAIR, WAIT, PROMOTE = Step.START_MASTER, Step.REPAIR_NETWORK, Step.WAIT_FOR_SENTINEL, Step.PROMOTE

STEPS = {
    "port closed, replica current": (outage(), PROMOTE),
    # The master is alive.
    "a Sentinel hears it": (outage(second={"flags": frozenset({"master"}), "last_ok_ping_ms": 500}), Step.REACH_MASTER),
    "a replica hears it": (outage(replicas=[replica(last_io_s=0)]), Step.REACH_MASTER),
    "it rejects our login": (outage(ErrorKind.OTHER, code="auth"), Step.REACH_MASTER),
    "it closes the handshake": (outage(ErrorKind.HANDSHAKE_CLOSED, code="tls"), REPAIR),
    "it closes the handshake, and is heard": (
        outage(ErrorKind.HANDSHAKE_CLOSED, [replica(last_io_s=0)], code="tls"),
        Step.REACH_MASTER,
    ),
    # The replica is current.
    "link closed 3 s earlier": (outage(replicas=[replica(closed_s=23)]), PROMOTE),
    "link closed 4 s earlier": (outage(replicas=[replica(closed_s=24)]), START),
    "asked 4 s after the Sentinels": (outage(replicas=[replica(closed_s=24, answered_ms=4000)]), PROMOTE),
    "another Sentinel heard it later": (outage(second={"last_ok_ping_ms": 10_000}), START),
    "that Sentinel has never heard it": (outage(second={**UNDATED, "last_ok_ping_ms": 10_000}), PROMOTE),
    "that Sentinel watches another node": (outage(second={"address": GONE, "last_ok_ping_ms": 10_000}), PROMOTE),
    "link up, idle for one ping": (outage(replicas=[replica(last_io_s=30)]), PROMOTE),
    "link up, idle for longer": (outage(replicas=[replica(last_io_s=31)]), START),
    "link closed later by the host": (outage(replicas=[replica(closed_s=5)]), PROMOTE),
    "link timed out later": (outage(replicas=[replica(closed_s=5, state="connecting")]), START),
    "link timed out with the master": (
        outage(replicas=[replica(closed_s=5, state="connecting", profile=SHORT_TIMEOUT)]),
        PROMOTE,
    ),
    "link closed with the master, host off": (outage(replicas=[replica(state="connecting")]), PROMOTE),
    "never linked since its demotion": (outage(replicas=[replica(closed_s=-1, info={"sync_full": "1"})]), START),
    "link older than the process": (
        outage(replicas=[replica(info={"uptime_in_seconds": "9", "sync_full": "1"})]),
        START,
    ),
    "one of two is current": (outage(replicas=[replica(closed_s=80), replica(S)]), PROMOTE),
    "the current one was set aside": (outage(replicas=[replica(closed_s=80), replica(S, config=KEPT)]), START),
    "nothing dates the outage": (outage(replicas=[replica(closed_s=80)], entry=UNDATED), START),
    "undated, and the link is up": (outage(replicas=[replica(last_io_s=25)], entry=UNDATED), START),
    "undated, and promoted by hand": (outage(replicas=[master_node(R, link=PROMOTED)], entry=UNDATED), PROMOTE),
    "undated, and the replica has restarted": (outage(replicas=[replica(**RESTARTED)], entry=UNDATED), START),
    "promoted by hand": (outage(replicas=[master_node(R, link=PROMOTED)]), PROMOTE),
    "a master that was never a replica": (outage(replicas=[master_node(R, info={"sync_full": "1"})]), START),
    "every replica is dead": (
        outage(replicas=[unreachable(R)], rows=(replica_entry(R, last_ok_ping_ms=9000),)),
        START,
    ),
    "only we do not reach the replica": (outage(replicas=[unreachable(R)]), PROMOTE),
    "no replica is listed": (outage(replicas=[]), PROMOTE),
    "link up, and its last traffic unknown": (outage(replicas=[replica(last_io_s=-1)]), PROMOTE),
    # Sentinel remembers the master.
    "at its offset": (remembering(outage(), cached()), PROMOTE),
    "one byte behind": (remembering(outage(), cached(1)), START),
    "behind the newer of two caches": (remembering(outage(), cached(age_s=29), cached(1)), START),
    "below an offset of another history": (remembering(outage(), cached(1, replid="other")), PROMOTE),
    "below the offset of another master": (remembering(outage(), cached(1, master=GONE)), PROMOTE),
    "at its offset, link closed earlier": (remembering(outage(replicas=[replica(closed_s=24)]), cached()), START),
    "at its offset, link closed later": (remembering(TIMED_OUT, cached()), PROMOTE),
    "at an old offset, link closed later": (remembering(TIMED_OUT, cached(age_s=34)), START),
    "another history, link closed later": (remembering(TIMED_OUT, cached(replid="other")), START),
    "its restart has erased the offset": (DIED_LOADING, START),
    "the cache is denied": (remembering(outage(), is_denied=True), PROMOTE),
    "the only cache is malformed": (remembering(outage(), malformed="garbled"), START),
    "another cache is malformed": (remembering(outage(), cached(), malformed="garbled"), PROMOTE),
    # The master is gone.
    "its Sentinel refuses us, and is heard": (outage(hello_s=0.6), REPAIR),
    "its Sentinel is no longer heard": (outage(hello_s=5), PROMOTE),
    "its Sentinel times out, and is heard": (outage(hello_s=0.6, neighbour=TIMEOUT), PROMOTE),
    "a Sentinel elsewhere refuses us": (outage(hello_s=0.6, lost=GONE), PROMOTE),
    "both have just stopped": (
        outage(replicas=[replica(closed_s=1)], hello_s=0.6, entry={"last_ok_ping_ms": 1500}),
        PROMOTE,
    ),
    # Sentinel acts.
    "Sentinel will act": (outage(quorum=2), WAIT),
    "Sentinel will act after a timeout": (outage(TIMEOUT, quorum=2, entry={"flags": NOT_DOWN}), WAIT),
    "Sentinel will promote old data": (outage(quorum=2, replicas=[replica(closed_s=30)]), START),
    "Sentinel is overdue": (outage(TIMEOUT, quorum=2, entry={"down_for_ms": 10_000}), PROMOTE),
    "one Sentinel is not overdue": (
        outage(quorum=2, entry={"down_for_ms": 10_000}, second={"down_for_ms": 9000}),
        WAIT,
    ),
    "no replica that Sentinel would promote": (outage(TIMEOUT, quorum=2, rows=(replica_entry(R, priority=0),)), REPAIR),
    "the Sentinels do not reach each other": (outage(TIMEOUT, quorum=2, view={"quorum_ok": False}), REPAIR),
    "the quorum needs a Sentinel in TILT": (in_tilt(outage(quorum=2)), PROMOTE),
    "TILT, and the master gives no answer": (in_tilt(outage(TIMEOUT, quorum=2)), REPAIR),
    "only the majority needs a Sentinel in TILT": (in_tilt(outage(quorum=1)), WAIT),
    "all but the one in TILT are overdue": (in_tilt(outage(quorum=1, entry={"down_for_ms": 10_000})), PROMOTE),
    "the Sentinels deny votes": (outage(TIMEOUT, quorum=2, view={"refused_voter": "peer"}), REPAIR),
}


@pytest.mark.parametrize("name", STEPS)
def test_next_step_depends_on_master_liveness_replica_freshness_and_quorum(name):
    seen, step = STEPS[name]
    assert assess_outage(seen).step == step


@pytest.mark.parametrize(
    ("hello_ms", "ping_ms", "is_dead"), [(600, 9000, False), (600, 1500, True), (5000, 9000, True)]
)
def test_a_sentinel_is_not_called_dead_while_its_hellos_arrive(hello_ms, ping_ms, is_dead):
    row = peer_entry(L0, flags=DOWN, last_hello_ms=hello_ms, last_ok_ping_ms=ping_ms)
    seen = outage()
    views = [replace(view, peers=(row, *view.peers[1:])) if view.reachable else view for view in seen.sentinels]
    assert ("and still count" in str(examine(before(views, seen.nodes), "before"))) == is_dead


def test_there_is_no_outage_while_the_master_answers():
    assert assess_outage(snapshot()) is None


@pytest.mark.parametrize("kind", ErrorKind)
def test_connection_refused_is_only_error_that_proves_master_down(kind):
    seen, is_proof = outage(kind), kind == ErrorKind.REFUSED
    found = assess_outage(seen)
    assert (not found.why_not_gone, found.step == PROMOTE) == (is_proof, is_proof)
    assert state_result(seen)["detail"].startswith("No node takes writes") == is_proof


@pytest.mark.parametrize(
    ("first", "second", "is_gone"),
    [(DOWN, DOWN, True), (DOWN, NOT_DOWN, False), (DOWN | {"o_down"}, NOT_DOWN, True), (NOT_DOWN, NOT_DOWN, False)],
)
def test_sentinel_down_flags_prove_master_down_only_with_quorum(first, second, is_gone):
    found = assess_outage(outage(TIMEOUT, quorum=2, entry={"flags": first}, second={"flags": second}))
    assert (not found.why_not_gone) == is_gone


def test_a_sentinel_that_sees_another_master_down_does_not_count_for_the_quorum():
    assert assess_outage(outage(TIMEOUT, quorum=2, second={"address": GONE})).why_not_gone


STUCK = {"address": GONE, "flags": frozenset({"master", "failover_in_progress"}), "failover_state": "reconf_slaves"}


@pytest.mark.parametrize(
    ("seen", "why"),
    [
        (outage(), "the Sentinels that answer cannot elect a leader"),
        (outage(quorum=2, second=STUCK), "the Sentinels that answer cannot elect a leader"),
        (outage(quorum=2, rows=()), "it lists no replica that it would promote"),
        (in_tilt(outage()), "the Sentinels that answer cannot elect a leader"),
    ],
    ids=["no quorum", "the leader is stuck", "no replica", "no quorum even after TILT"],
)
def test_outage_explains_why_sentinel_cannot_fail_over(seen, why):
    assert assess_outage(seen).why_not_replaced == f"Sentinel is not expected to replace the master: {why}"


@pytest.mark.parametrize(
    ("seen", "address", "may_write", "stalls"),
    [
        (outage(ErrorKind.NO_REPLY, entry={"flags": NOT_DOWN}), OM, True, True),
        (outage(TIMEOUT, entry={"flags": NOT_DOWN}), OM, True, False),
        (outage(ErrorKind.NO_ROUTE, entry={"flags": NOT_DOWN}), OM, True, False),
        (outage(entry={"flags": NOT_DOWN}), OM, False, False),
        (outage(ErrorKind.NO_REPLY), OM, False, False),
        (outage(ErrorKind.NO_REPLY), GONE, False, False),
    ],
    ids=["no reply", "no contact", "no route", "refused", "seen down", "not queried"],
)
def test_unreachable_master_may_take_writes_unless_port_is_closed_or_sdown(seen, address, may_write, stalls):
    assert (may_still_take_writes(seen, address), is_stalled(seen, address)) == (may_write, stalls)


@pytest.mark.parametrize(
    ("node", "closed_s"),
    [
        (replica(closed_s=7), 7),
        (replica(last_io_s=1, link={"link_down_s": 7}), None),
        (replica(closed_s=7, info={"uptime_in_seconds": ""}), None),
        (unreachable(R), None),
    ],
    ids=["closed", "up", "uptime unknown", "unreachable"],
)
def test_link_downtime_is_known_only_for_disconnected_replica_with_known_uptime(node, closed_s):
    assert closed_link_s(node) == closed_s


def with_master(seen, master):
    return replace(seen, nodes=(master, *seen.nodes[1:]))


CUT_OFF = outage(replicas=[replica(closed_s=30)])
MIXED = outage(replicas=[replica(closed_s=30), replica(S)])
PLAIN_REFUSALS = {
    "cut off": (CUT_OFF, {}, True),
    "behind": (remembering(outage(), cached(1)), {}, True),
    "nothing dates the outage": (outage(replicas=[replica(closed_s=30)], entry=UNDATED), {}, False),
    "Sentinel sees it down by quorum": (
        outage(replicas=[replica(closed_s=30)], entry={"flags": DOWN | {"o_down"}}),
        {},
        False,
    ),
    "it loads a snapshot": (with_master(CUT_OFF, master_node(info={"loading": "1"})), {}, False),
    "it works": (with_master(outage(replicas=[replica(**RESTARTED)]), master_node()), {}, False),
    "it was not queried": (replace(CUT_OFF, nodes=CUT_OFF.nodes[1:]), {}, False),
    "another replica is current": (MIXED, {}, False),
    "that one is to be avoided": (MIXED, {"avoid": (S.host,)}, True),
    "the target is current": (MIXED, {"target": S}, False),
    "the target is cut off": (MIXED, {"target": R}, True),
    "the current one is not eligible": (
        replace(MIXED, sentinels=outage(rows=(replica_entry(R), replica_entry(S, flags=DOWN))).sentinels),
        {},
        True,
    ),
    "none is eligible": (replace(CUT_OFF, sentinels=outage(rows=(replica_entry(R, flags=DOWN),)).sentinels), {}, True),
}


@pytest.mark.parametrize("name", PLAIN_REFUSALS)
def test_risk_of_plain_failover_promoting_stale_replica_is_detected(name):
    seen, options, is_refused = PLAIN_REFUSALS[name]
    assert bool(why_replicas_may_be_older(seen, Request(NAME, **options))) == is_refused


@pytest.mark.parametrize(
    ("seen", "missed_s"),
    [
        (outage(), 0),
        (outage(replicas=[replica(closed_s=80), replica(S, closed_s=90)]), 60),
        (outage(replicas=[replica(closed_s=80), replica(S)]), 0),
        (outage(entry=UNDATED), 0),
        (remembering(outage(replicas=[replica(last_io_s=40)], entry=UNDATED), cached(1)), 0),
        (remembering(outage(entry=UNDATED), cached(1)), 0),
        (outage(replicas=[replica(**RESTARTED)], entry=UNDATED), 0),
    ],
)
def test_outage_reports_seconds_missed_by_best_replica(seen, missed_s):
    assert assess_outage(seen).missed_s == missed_s


APPEND_ONLY = {"aof_enabled": "1"}
SAFELY = (
    f"`replicaof {R.host} {R.port}`, `masteruser redis_ha.sentinel:hold:1::` and, if masterauth/primaryauth is unset,"
    " `masterauth redis_ha.sentinel:hold` in the configuration"
)
ELECTING = {"flags": DOWN | {"failover_in_progress"}, "failover_state": "wait_start"}
ADVICE = {
    "behind": (remembering(outage(), cached(1234)), f"{R} is at least 1,234 bytes behind the master. Start"),
    "behind, and cut off": (remembering(CUT_OFF, cached(7)), "7 bytes behind the master, and may lack its last 10 s"),
    "cut off, and a malformed cache": (remembering(CUT_OFF, malformed="garbled"), "may lack its last 10 s"),
    "undated": (outage(entry=UNDATED), f"when the master stopped, so it may have writes that {R} lacks. Start {OM}"),
    "undated, and restarted": (outage(replicas=[replica(**RESTARTED)], entry=UNDATED), "no link to the master since"),
    "a guess at repl-timeout": (TIMED_OUT, "by repl-timeout, and may lack the master's last 45 s of writes"),
    "last seen loading": (DIED_LOADING, f"may have writes that {R} lacks. If you can make loading succeed"),
    "only the master has the file": (remembering(outage(), cached(has_aof=True)), f"start {OM} as it is"),
    "it was rewriting the file": (
        remembering(outage(replicas=[replica(info=APPEND_ONLY)]), cached(has_aof=False, is_rewriting_aof=True)),
        f"either way: Start {OM} with {SAFELY}. Sentinel",
    ),
    "only the replica has the file": (
        remembering(outage(replicas=[replica(info=APPEND_ONLY)]), cached(has_aof=False)),
        "Do not start it yet",
    ),
    "append-only": (
        outage(replicas=[replica(closed_s=80, info=APPEND_ONLY)]),
        f"last 60 s of writes. CHECK FIRST that {OM}",
    ),
    "snapshots": (outage(replicas=[replica(closed_s=80)]), f"Start {OM} with {SAFELY}. Then run:"),
    "one replica without the file": (
        outage(replicas=[replica(closed_s=80, info=APPEND_ONLY), replica(S, closed_s=80)]),
        f"Start {OM} with `replicaof",
    ),
    "Sentinel may be faster": (
        outage(replicas=[replica(closed_s=30, info=APPEND_ONLY)], quorum=2),
        f"promote a replica. Start {OM} with {SAFELY} (only if redis.conf has appendonly yes and the append-only file"
        " exists, omit replicaof). Then run this at once",
    ),
    "Sentinel has only just lost sight of the replica": (
        outage(
            replicas=[replica(closed_s=30, info=APPEND_ONLY)],
            quorum=2,
            rows=(replica_entry(R, flags=frozenset({"disconnected"})),),
        ),
        f"Start {OM} with {SAFELY}",
    ),
    "the link is too old for Sentinel": (
        outage(
            replicas=[replica(closed_s=80, info=APPEND_ONLY)], quorum=2, rows=(replica_entry(R, link_down_ms=80_000),)
        ),
        f"start {OM} as it is",
    ),
    "another node is a master": (
        outage(replicas=[master_node(R, info={"sync_full": "1", **APPEND_ONLY})]),
        f"Start {OM} with {SAFELY}. Then run:",
    ),
    "an election that will find no replica": (
        outage(
            replicas=[replica(closed_s=80, info=APPEND_ONLY)],
            quorum=2,
            rows=(replica_entry(R, link_down_ms=80_000),),
            second=ELECTING,
        ),
        f"start {OM} as it is",
    ),
    "it may still run": (
        outage(TIMEOUT, [replica(closed_s=80)]),
        "If the master runs, repair the network. Otherwise: Start",
    ),
    "every node is dead": (STEPS["every replica is dead"][0], f"Start {OM}, {R} safely"),
    "a firewall": (
        outage(hello_s=0.6),
        f"Sentinel {L0} there refuses connections, but is running). Sentinel is not expected to replace the master",
    ),
    "no quorum": (outage(), "Do not start it yet"),
    "only the closed port shows that it is gone": (outage(), "elect a leader. Rule out a firewall"),
    "Sentinel is overdue": (outage(quorum=2, entry={"down_for_ms": 10_000}), "(ACL LOG). To promote"),
    "no quorum, append-only": (
        outage(replicas=[replica(info=APPEND_ONLY)]),
        f"unreplicated writes. CHECK FIRST that {OM}",
    ),
    "Sentinel prefers the stale one": (
        outage(replicas=[replica(closed_s=30, link={"priority": 1}), replica(S)], quorum=2),
        f"Sentinel may promote a stale replica: {R} has lost the master",
    ),
    "a killed run has raised the priority of the current one": (
        outage(replicas=[replica(closed_s=30), replica(S, link=RAISED)], quorum=2),
        f"Sentinel may promote a stale replica: {R} has lost the master",
    ),
    "TILT": (in_tilt(outage(quorum=2)), f"Sentinel cannot replace the master while Sentinel {L2} is in TILT"),
    "in TILT, only the closed port shows it": (in_tilt(outage(quorum=2)), "clock jump. Rule out a firewall"),
    "TILT may end, and no replica is current": (
        in_tilt(outage(replicas=[replica(closed_s=30, info=APPEND_ONLY)], quorum=2)),
        f"Hurry, because Sentinel may promote a replica. Start {OM} with {SAFELY}",
    ),
    "promoted by hand, the master may run": (outage(TIMEOUT, [master_node(R, link=PROMOTED)]), "Repair the network"),
}


@pytest.mark.parametrize("name", ADVICE)
def test_status_remedy_fits_outage_and_never_suggests_lossy_options(name):
    seen, words = ADVICE[name]
    remedy = state_result(seen)["remedy"]
    assert words in remedy
    assert not [option for option in ("strategy=plain", "target=", "accept_loss") if option in remedy]


@pytest.mark.parametrize("kind", [ErrorKind.REFUSED, TIMEOUT])
@pytest.mark.parametrize("file", [{}, {"has_aof": True}, {"has_aof": False, "is_rewriting_aof": True}])
def test_advice_is_to_wait_if_sentinel_will_promote_a_current_replica(kind, file):
    seen = outage(kind, [replica(info=APPEND_ONLY)], quorum=2, entry={"flags": NOT_DOWN})
    remedy = state_result(remembering(seen, cached(**file)))["remedy"]
    assert remedy.startswith("Wait: Sentinel should replace the master")
    assert ("do not start it yet" in remedy.lower(), f"start {OM}" in remedy.lower()) == (True, False)


def test_advice_is_to_start_master_if_sentinel_prefers_a_stale_replica():
    seen = remembering(ADVICE["Sentinel prefers the stale one"][0], cached(has_aof=True))
    assert f"start {OM} as it is" in state_result(seen)["remedy"]


def test_advice_names_both_costs_before_starting_master_of_current_replica():
    remedy = state_result(remembering(outage(), cached(has_aof=True)))["remedy"]
    before = remedy[: remedy.index("CHECK FIRST")]
    assert ("host has crashed, leave the master down" in before, "wait for it to load" in before) == (True, True)


@pytest.mark.parametrize(("quorum", "behind_bytes"), [(2, 7), (3, 0), (3, 7)])
def test_advice_checks_appendonly_before_allowing_start_as_master(quorum, behind_bytes):
    remedy = state_result(remembering(outage(quorum=quorum), cached(behind_bytes, has_aof=True)))["remedy"]
    risky_step = "omit replicaof" if quorum == 2 else f"start {OM} as it is"
    before = remedy[: remedy.index(risky_step)]
    assert [it for it in ("appendonly yes", "redis.conf", "append-only file") if it not in before] == []


def test_an_ordinary_failover_needs_no_advice():
    assert state_result(outage(quorum=2, second=ELECTING)) == {"name": "failing_over", "detail": "", "remedy": ""}


def test_remedy_starts_dead_master_as_replica_if_only_sentinel_minority_answers():
    seen = ADVICE["append-only"][0]
    alone = replace(seen, sentinels=(*seen.sentinels[:2], SentinelView(L2, "no", "unreachable")))
    assert f"Start {OM} with {SAFELY}" in state_result(alone)["remedy"]


PATIENT = {"flags": NOT_DOWN, "down_after_ms": 600_000}
NO_SUCCESSOR = {"quorum": 2, "rows": ()}
WAITS = {
    "no quorum": (outage(), 10, 110, 120, 20),
    "no quorum, and the restart is overdue": (outage(), 30, 90, 120, None),
    "no quorum, and a short timeout": (outage(), 0, 25, 25, 12.5),
    "no quorum, and half of a short timeout is over": (outage(), 12.5, 12.5, 25, None),
    "no quorum, and no answer": (outage(TIMEOUT), -1, 120, 120, None),
    "no successor": (outage(**NO_SUCCESSOR), 0, 120, 120, None),
    "no successor, and the name does not resolve": (outage(ErrorKind.OTHER, **NO_SUCCESSOR), 0, 120, 120, 30),
    "stale": (outage(replicas=[replica(closed_s=80)]), 50, 31, 120, 1),
    "stale, and only the reserve is left": (outage(replicas=[replica(closed_s=80)]), 50, 30, 120, None),
    "Sentinel acts in time": (outage(quorum=2), 40, 80, 120, 80),
    "Sentinel is slow": (outage(quorum=2, entry=PATIENT), 10, 110, 120, 20),
    "Sentinel is slow, and the restart is overdue": (outage(quorum=2, entry=PATIENT), 30, 90, 120, None),
    "Sentinel is slow, and stale": (outage(quorum=2, replicas=[replica(closed_s=30)], entry=PATIENT), 30, 90, 120, 90),
}


@pytest.mark.parametrize("name", WAITS)
def test_recover_wait_time_depends_on_outage_type_and_remaining_timeout(name):
    seen, refused_s, time_left_s, timeout_s, left_s = WAITS[name]
    wait = wait_for(seen, assess_outage(seen), refused_s, time_left_s, timeout_s)
    assert (wait and wait.left_s) == left_s
