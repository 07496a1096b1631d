# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""No order of events does harm in the steps promote and announce. Each guard is needed: without it, some order does harm."""

from __future__ import annotations

import pytest
from unit.interleavings import C, Found, Protocol, R, Scene, State, search

OURS = Protocol()


def told(states: list[State]) -> str:
    """The states on a way to harm, as text for the message of a failed test."""
    return "\n".join(f"{state.module} {state.sentinels} {state.nodes}" for state in states)


def assert_harmless(found: Found) -> None:
    for kind, states in found.harms.items():
        pytest.fail(f"{kind}\n{told(states)}")


# ---- the steps as they are -----------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    "scene",
    [
        Scene(kills=1, faults=1),
        Scene(faults=2),
        Scene(kills=1, faults=1, laggard=True),
        Scene(kills=1, faults=1, low_leader=True),
        Scene(kills=1, other_master=True),
        Scene(kills=1, faults=1, leader_ahead=True),
        Scene(kills=1, faults=1, concurrent_leaders=1, concurrent_is_first=True),
        Scene(kills=1, faults=1, far=True),
    ],
    ids=[
        "killed and faulty",
        "faulty twice",
        "laggard",
        "low epoch",
        "another master",
        "leader ahead",
        "concurrent first",
        "far away",
    ],
)
def test_no_interleaving_of_kills_and_faults_loses_writes_or_splits_sentinels(scene: Scene) -> None:
    found = search(scene, OURS)
    assert_harmless(found)
    assert ("lifted" if scene.concurrent_is_first else "switched") in found.ends


@pytest.mark.parametrize("preferred", [R, C], ids=["R", "another than R"])
@pytest.mark.parametrize(("kills", "faults"), [(1, 0), (0, 1)], ids=["killed", "faulty"])
def test_concurrent_failover_is_safe_if_both_leader_sentinels_prefer_same_replica(
    preferred: int, kills: int, faults: int
) -> None:
    scene = Scene((preferred,), (preferred,), concurrent_leaders=1, kills=kills, faults=faults)
    found = search(scene, OURS)
    assert_harmless(found)
    assert {"switched", "joined"} <= found.ends


@pytest.mark.parametrize("preferred", [R, C], ids=["R", "another than R"])
def test_concurrent_failover_does_no_harm_with_a_far_module(preferred: int) -> None:
    found = search(Scene((preferred,), (preferred,), concurrent_leaders=1, far=True), OURS)
    assert_harmless(found)
    assert {"switched", "joined"} <= found.ends


def test_conflict_between_two_leader_sentinels_is_never_reported_as_switched() -> None:
    """Sentinels split by themselves if each leader prefers another replica, and the rival began between the module's look and its trigger."""
    found = search(Scene(concurrent_leaders=1), OURS)
    assert "split" in found.kinds
    assert {end for _kind, end in found.harms} <= {"unknown", "joined"}


# ---- wrong steps ---------------------------------------------------------------------------------------------------

BEGUN_BEFORE = Scene(concurrent_leaders=1, concurrent_is_first=True)
BOTH_PREFER_C = Scene((C,), (C,), concurrent_leaders=1)
BOTH_PREFER_C_AND_LEADER_AHEAD = Scene((C,), (C,), concurrent_leaders=1, leader_ahead=True)


@pytest.mark.parametrize(
    ("protocol", "scene", "kind"),
    [
        pytest.param(Protocol(promotes_last=False), Scene(), "loss", id="promoted before the leader has given in"),
        pytest.param(Protocol(reads_what_was_ordered=False), Scene(), "loss", id="a late acceptance taken for a proof"),
        pytest.param(Protocol(trusts_first_poll=True), Scene(far=True), "loss", id="write split before the hello"),
        pytest.param(Protocol(leader_first=False), Scene(), "loss", id="others told first"),
        pytest.param(
            Protocol(checks_leader=False),
            Scene(faults=1),
            "loss",
            id="promoted and told before the leader has given in",
        ),
        pytest.param(
            Protocol(overrides_laggards=False), Scene(laggard=True), "loss", id="laggard neither waited for nor steered"
        ),
        pytest.param(Protocol(known_run_id=False), Scene(), "ghost", id="own or unknown run id"),
        pytest.param(Protocol(reserves_on_leader=False), Scene(low_leader=True), "split", id="epoch not higher"),
        pytest.param(Protocol(polls_before_hello=False), BOTH_PREFER_C, "split", id="told without a fresh poll"),
        pytest.param(Protocol(polls_before_demotion=False), BEGUN_BEFORE, "split", id="triggered after another began"),
        pytest.param(
            Protocol(triggers_another=True), Scene(faults=1), "loss", id="another triggered after one has heard"
        ),
        pytest.param(Protocol(guesses_epoch=True), Scene(kills=1), "loss", id="next run guesses the epoch"),
        pytest.param(
            Protocol(reserves_on_others=False),
            BOTH_PREFER_C_AND_LEADER_AHEAD,
            "split",
            id="epoch not reserved on the others",
        ),
        pytest.param(
            Protocol(compares_reserved_epoch=False),
            BOTH_PREFER_C_AND_LEADER_AHEAD,
            "split",
            id="the reserved epoch is too low",
        ),
    ],
)
def test_model_checker_finds_violation_when_protocol_safeguard_is_removed(
    protocol: Protocol, scene: Scene, kind: str
) -> None:
    assert search(scene, protocol, first_only=True).kinds == {kind}
    assert not search(scene, OURS).kinds
