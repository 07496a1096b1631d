# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the summary of a successful switchover or dry run leaves to -v."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.strategy import PromotedBy, Strategy
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.fence import FenceKind
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.plan import Action, Plan, PriorityOverride, Repair
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.parser import parse
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.switchover import Switchover
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._terminal.moves import failover_lines
from unit.builders import OM, R, S
from unit.runs import run
from unit.world import World

USUAL = Plan(Action.MOVE, OM, Strategy.FENCED, R, promotion=PromotedBy.MODULE, fence=FenceKind.PAUSE)


def shown_steps(plan: Plan, is_brief: bool = True) -> list[str]:
    lines = failover_lines(parse(Switchover, {"outcome": "planned", "plan": plan.as_result()}), "m", is_brief=is_brief)
    return [line.removeprefix("plan      ") for line in lines[1:] if "at most" not in line]


@pytest.mark.parametrize(
    ("changes", "steps"),
    [
        ({}, []),
        ({"rewrites": False}, []),
        ({"fence": FenceKind.MIN_REPLICAS}, [f"refuse writes on {OM} by min-replicas-to-write"]),
        ({"repairs": (Repair(S, follow=OM),)}, [f"let {S} follow {OM}"]),
        ({"repairs": (Repair(S, (("replica-priority", 7),)),)}, [f"restore on {S}: replica-priority 7"]),
        (
            {"priority_overrides": (PriorityOverride(S, 7),)},
            [f"raise replica-priority on {S}", "restore the priorities"],
        ),
    ],
)
def test_brief_plan_shows_only_repairs_and_unusual_steps(changes, steps):
    assert [step.partition(" from ")[0] for step in shown_steps(replace(USUAL, **changes))] == steps


@pytest.mark.parametrize(
    ("changes", "is_brief"), [({}, False), ({"action": Action.FINISH}, True), ({"strategy": Strategy.PLAIN}, True)]
)
def test_verbose_or_unusual_plan_shows_every_step(changes, is_brief):
    plan = replace(USUAL, **changes)
    assert shown_steps(plan, is_brief) == plan.as_result()["steps"]


@pytest.mark.parametrize(
    ("lossless", "headline", "labels"),
    [(True, "Moved.", ["when"]), (False, "Moved.", ["loss", "writes", "when"]), (True, "", ["loss", "writes", "when"])],
)
def test_brief_summary_omits_loss_and_pause_only_if_the_headline_has_both(lossless, headline, labels):
    result = parse(Switchover, {**run(World()), "lossless": lossless})
    assert [line.split()[0] for line in failover_lines(result, "m", headline, is_brief=True)[1:]] == labels
