# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Seeded series of mishaps, and what must hold for the recovery after them. The same series run in the model and on real servers.

Every write adds a key of its own, so the keys of a node are the writes that it has. Node 0 is the master at first.
"""

from __future__ import annotations

import random
from typing import Any, Protocol

NODES = 3


class FaultTarget(Protocol):
    """A deployment to which things happen. Each call returns when the replicas have caught up."""

    def address(self, node: int) -> str: ...

    def keys(self) -> dict[int, set[str]]:
        """The keys of each node that runs."""

    def masters(self) -> list[int]: ...

    def reported(self) -> set[str]:
        """The masters that the Sentinels report."""

    def write(self, node: int, key: str) -> None: ...

    def publish(self, node: int) -> None:
        """Move the offset of a master without a write."""

    def save(self, node: int) -> None: ...

    def promote(self, node: int) -> None: ...

    def follow(self, node: int, master: int | None) -> None:
        """Let a node follow a master, or with `None` an address at which nobody listens. Its own replicas follow nobody."""

    def kill(self, node: int) -> None:
        """End a node. Its replicas follow nobody from then on."""

    def start(self, node: int, as_master: bool, source: str) -> None:
        """Start a node from its last `snapshot`, `empty`, or from an `append-only` file with all that it had."""

    def recover(self, **options: Any) -> dict[str, Any]: ...


def inject_random_faults(stage: FaultTarget, seed: int) -> None:
    """Let a few things happen, which leave a node running."""
    dice = random.Random(seed)
    stage.write(0, "first")
    for number in range(dice.randint(3, 14)):
        node, kind = (
            dice.randrange(NODES),
            dice.choice(("write",) * 3 + ("save", "save", "role", "role", "crash", "crash")),
        )
        running, masters = stage.keys(), stage.masters()
        if node in running and kind == "crash":
            stage.kill(node)
            del running[node]
            if running and dice.random() < 0.3:
                continue
        if node not in running:
            stage.start(node, dice.random() < 0.6, dice.choice(("snapshot",) * 4 + ("empty", "append-only")))
        elif kind == "save":
            stage.save(node)
        elif kind == "role":
            _change_role(stage, dice, node, masters)
        elif masters:
            _use(stage, dice, dice.choice(masters), f"key:{number}")


def _use(stage: FaultTarget, dice: random.Random, master: int, key: str) -> None:
    if dice.random() < 0.75:
        stage.write(master, key)
    else:
        stage.publish(master)


def _change_role(stage: FaultTarget, dice: random.Random, node: int, masters: list[int]) -> None:
    if node not in masters and dice.random() < 0.4:
        stage.promote(node)
    else:
        stage.follow(node, dice.choice([None, *(it for it in masters if it != node)]))


def recover_and_verify(stage: FaultTarget, seed: int) -> str:
    """Recover without `accept_loss`, and with it if that is refused. Return the first run's error or outcome."""
    keys, masters = stage.keys(), stage.masters()
    nodes = [stage.address(node) for node in range(NODES)] * (stage.recover(check_mode=True)["error"] == "foreign_node")
    first = result = stage.recover(nodes=nodes)
    wanted = set().union(*keys.values())
    if first.get("failed"):
        assert first["error"] in ("target_needed", "loss_not_accepted"), first
        # A hello that reaches a second master during the run cannot be told from a write. Then the run is rolled back.
        has_held = bool(first["held"]) or any("is held" in line for line in first["progress"])
        assert (first["outcome"], first["changed"]) in (("refused", has_held), ("aborted", True)), first
        assert (stage.keys(), stage.masters()) == (keys, masters), first
        target = random.Random(seed).choice(masters or sorted(keys))
        result, wanted = stage.recover(nodes=nodes, target=stage.address(target), accept_loss=True), keys[target]
        lost = {stage.address(node) for node in keys if keys[node] - wanted}
        assert lost <= set(result["discarded"]), result
        assert not result["lossless"]
    assert not result.get("failed"), result
    (master,) = stage.masters()
    assert stage.reported() == {stage.address(master)}
    assert all(it == wanted for it in stage.keys().values()), (keys, result)
    assert not result["lossless"] or len(keys) == NODES
    again = stage.recover()
    assert (again["outcome"], again["changed"]) == ("unchanged", False), again
    return str(first["error"] or first["outcome"])
