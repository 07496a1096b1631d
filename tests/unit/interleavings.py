# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Every order in which things can happen while the module publishes the hello and promotes a replica.

A state holds three Sentinels, three nodes and the module, but only what makes a difference between harm and none. A move
is one step of one of them. ``search`` takes every move in every state that can be reached, so the module may stall
for any time between two steps. Time is counted in ticks of 52 ms, the shortest that Sentinel's timer has. A Sentinel ticks
at most once in that time, and may be slower.

A scene may allow more:

- The module is killed between any two steps, and is run again or not.
- A message to a Sentinel is lost before or after it was executed, waits in the socket of a Sentinel that stalls, or
  comes twice.
- The hellos of the Sentinels come at any time or never.
- The module is far away, so that a poll is old when the module acts on it.
- Each leader chooses any replica.
- Somebody else tells the rival to fail over.

Clients write to every master, as behind a proxy. With a rival they write only to a master that a Sentinel names: two leaders make two masters,
whatever the module does.

Two things are left out. Sentinel may begin a failover by itself half a minute later: ``harm`` judges these by where they
could end. And Sentinels' own hellos never arrive after newer ones.
"""

from __future__ import annotations

import functools
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from unit.untraced import untraced

OM, R, C = 0, 1, 2
"""The nodes: the old master, the replica that the module promotes, another replica."""
MASTER = -1
"""The value of ``Node.master`` for a node that is a master itself."""
LEADER, CONCURRENT, THIRD = 0, 1, 2
"""The Sentinels: the one that the module tells to fail over, the one that somebody else may tell, and the third."""

BEFORE = 1
WRITES = (0, 2, 4)
"""The writes that a node can hold, as bits: those before the demotion, and those that R or C took as a master."""

IDLE, BEGUN, ONE_TICK, TWO_TICKS, ORDERED, NAMED = range(6)
"""How far a Sentinel's failover has come. At the third tick the Sentinel orders the promotion. Later it sees the promotion."""
TIMED = (BEGUN, ONE_TICK, TWO_TICKS)

FRESH_TICKS = 1
"""How many ticks old a poll may be when the leader is told: less than the two ticks between the beginning of a failover and its promotion."""


class Hello(NamedTuple):
    """A hello: its epochs, the master that it names, and whether the receiver knows its sender."""

    current: int
    config: int
    master: int
    known: bool = True


FAILOVER = Hello(-1, -1, MASTER)
"""The command ``SENTINEL FAILOVER``, in the place of a hello."""


class Sentinel(NamedTuple):
    """What one Sentinel knows, and how far its own failover has come."""

    current: int = 1
    config: int = 1
    master: int = OM
    stage: int = IDLE
    chosen: int = OM
    epoch: int = 0
    ticked: bool = False
    waiting: Hello | None = None
    """The message in its socket while it stalls; ``None`` if it does not stall."""
    ghosts: bool = False
    """Whether it has added a Sentinel that does not exist."""
    ordered: int = R
    """The replica whose promotion it has ordered, as its events show; R if it has ordered none."""

    @property
    def named(self) -> int:
        return self.chosen if self.stage == NAMED else self.master

    @property
    def busy(self) -> bool:
        return self.stage != IDLE


class Node(NamedTuple):
    """A data node: the node that it follows, and the writes that it holds."""

    master: int
    holds: int


class Module(NamedTuple):
    """How far the module has come."""

    at: str = "poll"
    epoch: int = 0
    master: int = R
    """The node that its hello names."""
    reserved_ahead: int = 0
    """The epoch that all other Sentinels have learned before the demotion; 0 if one of them has not."""
    poll_age: int = 0
    call_failed: bool = False
    saw_no_order: bool = False
    """Whether the poll in front of the hello showed no order. The write may be split between the two."""
    first_run: bool = True


class State(NamedTuple):
    """The whole model at one moment."""

    sentinels: tuple[Sentinel, ...]
    nodes: tuple[Node, ...]
    module: Module = Module()
    concurrent_leaders: int = 0
    kills: int = 0
    faults: int = 0
    acknowledged: int = BEFORE
    moved_by_others: bool = False
    """Whether the rival was told to fail over when it knew the leader's epoch already. Then somebody has asked for a second move, away from R."""
    copy: tuple[int, Hello] | None = None
    """A message that will arrive a second time."""
    direct_clients: bool = False


@dataclass(frozen=True)
class Protocol:
    """The steps of the module. By default they are as in the module. Each switch leaves a step out, or does it wrongly."""

    polls_before_demotion: bool = True
    overrides_laggards: bool = True
    reserves_on_leader: bool = True
    """Whether a leader whose epoch is lower than the others' learns theirs before it is triggered."""
    reserves_on_others: bool = True
    """Whether the others learn the leader's epoch, and nothing else, before any Sentinel learns of R."""
    compares_reserved_epoch: bool = True
    """Whether an epoch that the others learned before the demotion counts only if the leader's epoch is not higher."""
    polls_before_hello: bool = True
    leader_first: bool = True
    promotes_last: bool = True
    """Whether R is promoted only after the leader has accepted the hello."""
    reads_what_was_ordered: bool = True
    """Whether a replica whose promotion the leader had ordered before it accepted the hello becomes the master in place of R."""
    trusts_first_poll: bool = False
    """Whether the poll in front of the hello counts as proof that nothing was ordered, without the leader's events."""
    checks_leader: bool = True
    known_run_id: bool = True
    triggers_another: bool = False
    guesses_epoch: bool = False


@dataclass(frozen=True)
class Scene:
    """What may go wrong, and how often."""

    leader_chooses: tuple[int, ...] = (R, C)
    concurrent_chooses: tuple[int, ...] = (R, C)
    concurrent_leaders: int = 0
    concurrent_is_first: bool = False
    kills: int = 0
    faults: int = 0
    laggard: bool = False
    """Whether C lacks some writes."""
    low_leader: bool = False
    """Whether the leader was restored from an old file."""
    other_master: bool = False
    """Whether the leader begins a failover of another master right after this one."""
    leader_ahead: bool = False
    """Whether the leader has begun a failover of another master before this one, and no other Sentinel has heard of it."""
    far: bool = False
    """Whether the module is far away. Its polls may have any age, and it reserves a spare epoch together with the trigger."""


# ---- small changes -------------------------------------------------------------------------------------------------


def with_sentinel(state: State, index: int, **changes: Any) -> State:
    sentinels = list(state.sentinels)
    sentinels[index] = sentinels[index]._replace(**changes)
    return state._replace(sentinels=tuple(sentinels))


def follow(state: State, node: int, master: int) -> State:
    """Let a node follow another one, as ``REPLICAOF`` does."""
    nodes = list(state.nodes)
    nodes[node] = nodes[node]._replace(master=master)
    return state._replace(nodes=tuple(nodes))


def at(state: State, place: str, **changes: Any) -> State:
    """The state after the module has gone on to another place."""
    return state._replace(module=state.module._replace(at=place, **changes))


def flow(state: State) -> State:
    """Let clients write to each master that they reach, and let replicas copy what their master has."""
    one, other, third = state.sentinels
    reached = (OM, R, C) if state.direct_clients else (one.named, other.named, third.named)
    nodes, acknowledged = _flown(state.nodes, *reached, state.acknowledged)
    if nodes == state.nodes and acknowledged == state.acknowledged:
        return state
    return state._replace(nodes=nodes, acknowledged=acknowledged)


# Many thousands of states ask for the same few hundred answers, so the answers are kept.
@functools.cache
def _flown(
    nodes_before: tuple[Node, ...], one: int, other: int, third: int, acknowledged: int
) -> tuple[tuple[Node, ...], int]:
    """The nodes and the acknowledged writes, if clients reach these three nodes."""
    nodes, named = list(nodes_before), {one, other, third}
    for index in (R, C):
        if nodes[index].master == MASTER and index in named:
            acknowledged |= WRITES[index]
            nodes[index] = nodes[index]._replace(holds=nodes[index].holds | WRITES[index])
    for index in (OM, R, C):
        source = nodes[index].master
        if source in (R, C) and nodes[source].master == MASTER:
            nodes[index] = nodes[index]._replace(holds=nodes[source].holds)
    return tuple(nodes), acknowledged


def plain(state: State) -> State:
    """The state without values that make no difference any more, so that states with the same future are equal."""
    for one in state.sentinels:
        if one.ticked and one.stage not in TIMED:
            state = state._replace(sentinels=tuple(map(_without_old_tick, state.sentinels)))
            break
    module = state.module
    if module.poll_age and module.at != "tell leader":
        module = module._replace(poll_age=0)
    if module.epoch and (module.at not in STEPS or module.at == "wait"):
        module = module._replace(epoch=0, master=R, call_failed=False)
    if module.reserved_ahead and module.at not in BEFORE_RESERVATION:
        module = module._replace(reserved_ahead=0)
    return state if module is state.module else state._replace(module=module)


@functools.cache
def _without_old_tick(one: Sentinel) -> Sentinel:
    return one if one.stage in TIMED else one._replace(ticked=False)


def settled(state: State) -> State:
    return plain(flow(state))


# ---- Sentinel ------------------------------------------------------------------------------------------------------


def hear(state: State, index: int, hello: Hello) -> State:
    """Let a Sentinel process a hello."""
    one = state.sentinels[index]
    changes: dict[str, Any] = {"current": max(one.current, hello.current)}
    if not hello.known:
        changes["ghosts"] = True
    if hello.config > one.config:
        changes["config"] = hello.config
        if hello.master != one.master:
            changes.update(master=hello.master, stage=IDLE, chosen=OM, epoch=0)
    return with_sentinel(state, index, **changes)


def begin(state: State, index: int) -> State:
    """Tell a Sentinel to fail over."""
    one = state.sentinels[index]
    if one.busy:
        return state
    epoch = one.current + 1
    return with_sentinel(state, index, current=epoch, epoch=epoch, stage=BEGUN)


def execute(state: State, index: int, message: Hello) -> State:
    return begin(state, index) if message == FAILOVER else hear(state, index, message)


def sentinel_moves(state: State, scene: Scene, protocol: Protocol) -> Iterator[State]:
    """The states after each step that a Sentinel may do next."""
    chosen = (scene.leader_chooses, scene.concurrent_chooses, scene.laggard and protocol.overrides_laggards)
    for sentinels, nodes in _sentinel_moves(state.sentinels, state.nodes, *chosen):
        yield State(sentinels, nodes, *state[2:])


@functools.cache
def _sentinel_moves(
    sentinels: tuple[Sentinel, ...],
    nodes: tuple[Node, ...],
    leader_chooses: tuple[int, ...],
    concurrent_chooses: tuple[int, ...],
    only_r: bool,
) -> tuple[tuple[tuple[Sentinel, ...], tuple[Node, ...]], ...]:
    """The Sentinels and the nodes after each step. The place of the module makes no difference to them."""
    state, after = State(sentinels, nodes), list[State]()
    for index, one in enumerate(sentinels):
        if one.waiting is not None:
            after.append(execute(with_sentinel(state, index, waiting=None), index, one.waiting))
        else:
            after += lead(state, index, leader_chooses if index == LEADER else concurrent_chooses, only_r)
            after += say_hello(state, index)
    return tuple((it.sentinels, it.nodes) for it in after)


def lead(state: State, index: int, may_choose: tuple[int, ...], only_r: bool) -> Iterator[State]:
    """The next step of a Sentinel's own failover; ``only_r``: whether priorities steer it to R, whichever replica it would choose."""
    one = state.sentinels[index]
    if one.stage == TWO_TICKS and not one.ticked:
        for chosen in may_choose:
            if chosen == R or not only_r:
                shown = chosen if index == LEADER else R
                after = with_sentinel(state, index, stage=ORDERED, chosen=chosen, ticked=True, ordered=shown)
                yield follow(after, chosen, MASTER)
    elif one.stage in TIMED and not one.ticked:
        yield with_sentinel(state, index, stage=one.stage + 1, ticked=True)
    elif one.stage == ORDERED and state.nodes[one.chosen].master == MASTER:
        yield with_sentinel(state, index, stage=NAMED, config=one.epoch)
    elif one.stage == NAMED:
        other = C if one.chosen == R else R
        done = with_sentinel(state, index, stage=IDLE, master=one.chosen, chosen=OM, epoch=0)
        yield follow(done, other, one.chosen)


def say_hello(state: State, index: int) -> Iterator[State]:
    """Let one of the others hear this Sentinel, if it has something newer to say."""
    one = state.sentinels[index]
    for receiver, other in enumerate(state.sentinels):
        newer = one.config > other.config or one.current > other.current
        if receiver != index and newer and other.waiting is None:
            yield hear(state, receiver, Hello(one.current, one.config, one.named))


# ---- the module ---------------------------------------------------------------------------------------------------

Step = Callable[[State, Scene, Protocol], Iterator[State]]


def call(state: State, scene: Scene, index: int, message: Hello) -> Iterator[tuple[State, bool]]:
    """Send a message to a Sentinel. Yield each state that may come of it, and whether the module has an answer."""
    if state.sentinels[index].waiting is not None:
        yield state, False
        return
    done = execute(state, index, message)
    yield done, True
    if state.faults < scene.faults:
        hurt = state._replace(faults=state.faults + 1)
        yield hurt, False
        yield done._replace(faults=hurt.faults), False
        yield with_sentinel(hurt, index, waiting=message), False
        if state.copy is None and message != FAILOVER:
            yield done._replace(faults=hurt.faults, copy=(index, message)), True


def quiet(state: State, *indices: int) -> bool:
    """Whether these Sentinels answer, name OM and have begun no failover."""
    asked = [state.sentinels[index] for index in indices]
    return all(one.named == OM and not one.busy and one.waiting is None for one in asked)


def poll(state: State, scene: Scene, protocol: Protocol) -> Iterator[State]:
    calm = quiet(state, LEADER, CONCURRENT, THIRD) or not protocol.polls_before_demotion
    yield at(state, "reserve ahead" if calm else "lifted")


def next_epoch(state: State) -> int:
    """The epoch of the next failover, as far as the module can know it."""
    return 1 + max(one.config for one in state.sentinels)


def reserve_ahead(state: State, scene: Scene, protocol: Protocol) -> Iterator[State]:
    """Tell the other Sentinels the next epoch. The third never leads, so it hears at once. Only the message to the rival can go wrong."""
    epoch = next_epoch(state)
    message = Hello(epoch, 0, OM)
    for after, answered in call(hear(state, THIRD, message), scene, CONCURRENT, message):
        yield at(after, "demote", reserved_ahead=epoch if answered else 0)


def demote(state: State, scene: Scene, protocol: Protocol) -> Iterator[State]:
    yield at(follow(state, OM, R), "reserve on leader")


def reserve_on_leader(state: State, scene: Scene, protocol: Protocol) -> Iterator[State]:
    highest = max(one.config for one in state.sentinels)
    if not protocol.reserves_on_leader or state.sentinels[LEADER].config >= highest:
        yield at(state, "trigger")
        return
    for after, answered in call(state, scene, LEADER, Hello(highest, 0, OM)):
        yield at(after, "trigger" if answered else "wait")


def trigger(state: State, scene: Scene, protocol: Protocol) -> Iterator[State]:
    if state.sentinels[LEADER].busy:
        yield at(state, "wait")
        return
    for after, answered in call(state, scene, LEADER, FAILOVER):
        if not answered:
            yield at(after, "wait")
            continue
        own = after.sentinels[LEADER].epoch
        if scene.other_master:
            after = with_sentinel(after, LEADER, current=own + 1)
        yield at(after, "reserve spare" if scene.far else "compare epochs", epoch=own)


def reserve_spare(state: State, scene: Scene, protocol: Protocol) -> Iterator[State]:
    epoch = next_epoch(start(scene)) + 1
    message = Hello(epoch, 0, OM)
    for after, answered in call(hear(state, THIRD, message), scene, CONCURRENT, message):
        yield at(after, "compare epochs" if answered else "wait", reserved_ahead=epoch)


def compare_epochs(state: State, scene: Scene, protocol: Protocol) -> Iterator[State]:
    ahead = state.module.reserved_ahead
    reserved = ahead >= state.module.epoch or (ahead > 0 and not protocol.compares_reserved_epoch)
    state = state if protocol.promotes_last else follow(state, R, MASTER)
    yield at(state, "poll again" if reserved or not protocol.reserves_on_others else "reserve on third")


def reserve(index: int, then: str) -> Step:
    def step(state: State, scene: Scene, protocol: Protocol) -> Iterator[State]:
        for after, answered in call(state, scene, index, Hello(state.module.epoch, 0, OM)):
            yield at(after, then if answered else "wait")

    return step


def poll_again(state: State, scene: Scene, protocol: Protocol) -> Iterator[State]:
    leader = state.sentinels[LEADER]
    then = "tell leader" if protocol.leader_first else "tell concurrent"
    if not protocol.polls_before_hello:
        yield at(state, then, poll_age=0)
    elif not quiet(state, CONCURRENT, THIRD) or leader.waiting is not None:
        yield at(state, "wait")
    elif leader.named == R:
        yield at(state, "promote")
    elif leader.named == OM and leader.busy:
        yield at(state, then, poll_age=0)
    else:
        yield at(state, "wait")


def hello(state: State, protocol: Protocol) -> Hello:
    return Hello(state.module.epoch, state.module.epoch, state.module.master, protocol.known_run_id)


def tell_leader(state: State, scene: Scene, protocol: Protocol) -> Iterator[State]:
    if state.module.poll_age > FRESH_TICKS and protocol.polls_before_hello and protocol.leader_first and not scene.far:
        yield at(state, "poll again")
        return
    if protocol.trusts_first_poll and not state.module.saw_no_order and state.sentinels[LEADER].stage in TIMED:
        yield at(state, "tell leader", saw_no_order=True)
        return
    for after, answered in call(state, scene, LEADER, hello(state, protocol)):
        yield at(after, "check leader" if protocol.leader_first else "promote", call_failed=not answered)


def check_leader(state: State, scene: Scene, protocol: Protocol) -> Iterator[State]:
    leader = state.sentinels[LEADER]
    if not protocol.checks_leader or (leader.named == R and leader.waiting is None):
        yield at(state, "promote", call_failed=False)
    elif state.module.call_failed and protocol.triggers_another:
        for after, _answered in call(state, scene, CONCURRENT, FAILOVER):
            yield at(after, "wait", call_failed=False)
    else:
        again = leader.waiting is None and leader.named == OM
        yield at(state, "poll again" if again else "wait", call_failed=False)


def promote(state: State, scene: Scene, protocol: Protocol) -> Iterator[State]:
    """Promote R, unless the leader has ordered the promotion of C. The next run has no events, and goes by the roles."""
    ordered = state.sentinels[LEADER].ordered == C if state.module.first_run else state.nodes[C].master == MASTER
    if ordered and not state.module.saw_no_order and protocol.reads_what_was_ordered and protocol.leader_first:
        yield at(state, "reserve next", epoch=state.module.epoch + 1, master=C)
    else:
        yield at(follow(state, R, MASTER), "tell concurrent" if protocol.leader_first else "check")


def reserve_next(state: State, scene: Scene, protocol: Protocol) -> Iterator[State]:
    """Reserve the next epoch and poll in one write. The hello that corrects goes out only if no failover is seen."""
    epoch = state.module.epoch
    message = Hello(epoch, 0, OM)
    for after, _answered in call(hear(state, THIRD, message), scene, CONCURRENT, message):
        objection = any(one.busy or one.config >= epoch for one in after.sentinels if one.waiting is None)
        yield at(after, "wait" if objection else "correct leader")


def correct_leader(state: State, scene: Scene, protocol: Protocol) -> Iterator[State]:
    for after, _answered in call(state, scene, LEADER, hello(state, protocol)):
        yield at(after, "tell concurrent")


def tell_concurrent(state: State, scene: Scene, protocol: Protocol) -> Iterator[State]:
    for after, _answered in call(state, scene, CONCURRENT, hello(state, protocol)):
        yield at(after, "tell third")


def tell_third(state: State, scene: Scene, protocol: Protocol) -> Iterator[State]:
    for after, _answered in call(state, scene, THIRD, hello(state, protocol)):
        yield at(after, "check" if protocol.leader_first else "tell leader")


def check(state: State, scene: Scene, protocol: Protocol) -> Iterator[State]:
    named = {one.named for one in state.sentinels}
    if C in named and state.module.master != C:
        yield at(state, "unknown")
    elif named != {state.module.master} or any(one.waiting for one in state.sentinels):
        yield at(state, "tell concurrent")
        yield at(state, "incomplete")
    else:
        yield at(state, "follow")


def let_follow(state: State, scene: Scene, protocol: Protocol) -> Iterator[State]:
    master = state.module.master
    yield at(follow(follow(state, C if master == R else R, master), OM, master), "switched")


def wait(state: State, scene: Scene, protocol: Protocol) -> Iterator[State]:
    """Tell nobody. Everything follows the master that Sentinel reports in its own time."""
    yield at(state, "unknown")
    named = {one.named for one in state.sentinels} - {OM}
    at_rest = not any(one.busy or one.waiting for one in state.sentinels)
    if len(named) == 1 and at_rest and state.nodes[min(named)].master == MASTER:
        winner = named.pop()
        for node in {OM, R, C} - {winner}:
            state = follow(state, node, winner)
        yield at(state, "joined")


def next_run(state: State, scene: Scene, protocol: Protocol) -> Iterator[State]:
    """Let the next run go on with what a killed run has left."""
    named = {one.named for one in state.sentinels} - {OM}
    if protocol.guesses_epoch and not named and state.nodes[OM].master != MASTER:
        yield at(follow(state, R, MASTER), "tell concurrent", epoch=1 + max(one.config for one in state.sentinels))
    elif named - {R} or any(one.waiting or one.busy for one in state.sentinels):
        yield at(state, "wait")
    elif named:
        yield at(state, "promote", epoch=max(one.config for one in state.sentinels if one.named == R))
    else:
        yield at(state, "reserve on leader" if state.nodes[OM].master != MASTER else "lifted")


STEPS: dict[str, Step] = {
    "poll": poll,
    "reserve ahead": reserve_ahead,
    "demote": demote,
    "reserve on leader": reserve_on_leader,
    "trigger": trigger,
    "reserve spare": reserve_spare,
    "compare epochs": compare_epochs,
    "reserve on third": reserve(THIRD, "reserve on concurrent"),
    "reserve on concurrent": reserve(CONCURRENT, "poll again"),
    "poll again": poll_again,
    "tell leader": tell_leader,
    "check leader": check_leader,
    "promote": promote,
    "reserve next": reserve_next,
    "correct leader": correct_leader,
    "tell concurrent": tell_concurrent,
    "tell third": tell_third,
    "check": check,
    "follow": let_follow,
    "wait": wait,
    "next run": next_run,
}
"""What the module does at each place. Every other place is an end: the module was killed, or has reported an outcome."""
BEFORE_TRIGGER = ("poll", "reserve ahead", "demote", "reserve on leader", "trigger")
BEFORE_RESERVATION = (*BEFORE_TRIGGER, "compare epochs")


# ---- the search ----------------------------------------------------------------------------------------------------


def will_happen(state: State, scene: Scene, protocol: Protocol) -> Iterator[State]:
    """The states after each step that somebody does sooner or later."""
    yield from sentinel_moves(state, scene, protocol)
    if state.copy is not None:
        index, message = state.copy
        if state.sentinels[index].waiting is None:
            yield execute(state._replace(copy=None), index, message)
    if state.module.at in STEPS:
        yield from STEPS[state.module.at](state, scene, protocol)
    if any(one.ticked for one in state.sentinels):
        yield tick(state)


def may_happen(state: State, scene: Scene, protocol: Protocol) -> Iterator[State]:
    """The states after each event that may never happen."""
    place = state.module.at
    if place in STEPS and state.kills < scene.kills:
        yield at(state._replace(kills=state.kills + 1), "dead")
    if place == "dead" and state.module.first_run:
        yield at(state, "next run", first_run=False)
    if place == "tell leader" and state.module.poll_age <= FRESH_TICKS:
        yield tick(state)
    concurrent = state.sentinels[CONCURRENT]
    if (
        state.concurrent_leaders < scene.concurrent_leaders
        and concurrent.master == OM
        and not concurrent.busy
        and concurrent.waiting is None
    ):
        yield trigger_concurrent(state)


def tick(state: State) -> State:
    """Let 52 ms pass."""
    sentinels = tuple(one._replace(ticked=False) for one in state.sentinels)
    age = min(state.module.poll_age + 1, FRESH_TICKS + 1)
    return state._replace(sentinels=sentinels, module=state.module._replace(poll_age=age))


def trigger_concurrent(state: State) -> State:
    begun = begin(state._replace(concurrent_leaders=state.concurrent_leaders + 1), CONCURRENT)
    triggered = state.module.at not in BEFORE_TRIGGER and state.sentinels[LEADER].current > 1
    later = begun.sentinels[CONCURRENT].epoch > state.sentinels[LEADER].current
    return begun._replace(moved_by_others=triggered and later)


def harm(state: State, scene: Scene, protocol: Protocol) -> str:
    """The lasting harm in a state where nothing is left to happen: ``ghost``, ``split``, ``loss``, or an empty text."""
    if any(one.ghosts for one in state.sentinels):
        return "ghost"
    if state.module.at == "lifted":
        return ""
    named = {one.named for one in state.sentinels}
    if len(named) > 1:
        return "split"
    winners = list(named)
    if state.nodes[winners[0]].master != MASTER:
        # Sentinel finds that the node it names is a replica. So it will fail over, to any replica that it may choose.
        fit = (R,) if scene.laggard and protocol.overrides_laggards else (R, C)
        winners = [node for node in fit if node not in named]
    missing = any(state.acknowledged & ~state.nodes[node].holds for node in winners)
    return "loss" if missing and not state.moved_by_others else ""


@dataclass
class Found:
    """What a search has found."""

    states: int = 0
    ends: set[str] = field(default_factory=set)
    """The places at which the module stood when nothing was left to happen."""
    harms: dict[tuple[str, str], list[State]] = field(default_factory=dict)
    """One way to each kind of harm, for each end of the module."""

    @property
    def kinds(self) -> set[str]:
        return {kind for kind, _end in self.harms}


def start(scene: Scene) -> State:
    """The first state. OM is fenced, and every replica but a laggard has everything."""
    epoch = 5 if scene.low_leader else 1
    others = Sentinel(epoch, epoch)
    nodes = (Node(MASTER, BEFORE), Node(OM, BEFORE), Node(OM, 0 if scene.laggard else BEFORE))
    leader = Sentinel(current=2) if scene.leader_ahead else Sentinel()
    state = State((leader, others, others), nodes, direct_clients=not scene.concurrent_leaders)
    return trigger_concurrent(state) if scene.concurrent_is_first else state


@functools.cache
def search(scene: Scene, protocol: Protocol, *, first_only: bool = False) -> Found:
    """Search every state that can be reached; with ``first_only`` only until harm is found."""
    return untraced(functools.partial(_search, scene, protocol, first_only))


def _search(scene: Scene, protocol: Protocol, first_only: bool) -> Found:
    found = Found()
    origin = start(scene)
    came_from: dict[State, State | None] = {origin: None}
    left = [origin]
    while left and not (first_only and found.harms):
        state = left.pop()
        # A list keeps the states in the order in which they were made. A set would have another order in each run.
        will = [after for after in will_happen(state, scene, protocol) if after != state]
        # A state that was reached before is settled already. Most are such.
        new = [settled(after) for after in will if after not in came_from]
        if len(new) == len(will) and all(after == state for after in new):
            found.ends.add(state.module.at)
            kind = harm(state, scene, protocol)
            if kind and (kind, state.module.at) not in found.harms:
                found.harms[kind, state.module.at] = way(state, came_from)
        for after in (*new, *map(settled, may_happen(state, scene, protocol))):
            if after not in came_from:
                came_from[after] = state
                left.append(after)
    found.states = len(came_from)
    return found


def way(state: State, came_from: dict[State, State | None]) -> list[State]:
    """The states from the start to this one."""
    steps: list[State] = []
    step: State | None = state
    while step is not None:
        steps.insert(0, step)
        step = came_from[step]
    return steps
