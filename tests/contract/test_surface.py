# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Every public name and default of the last release is still there, or has an upgrade step."""

from __future__ import annotations

import pytest
from tools.surface import ROOT, surface

from lab.releases.records import read_public_names
from lab.releases.upgrade_steps import upgrade_steps, without_upgrade_step

RELEASED = read_public_names("surface.txt")
REMEDY = "name each as ``code`` in a changelog fragment, under breaking_changes or removed_features"


@pytest.fixture(scope="module")
def today() -> set[str]:
    return surface(ROOT)


def test_removed_name_or_changed_default_has_upgrade_step(today: set[str]) -> None:
    gone = [line for line in RELEASED - today if not line.endswith(" required")]
    assert without_upgrade_step(gone, upgrade_steps()) == [], REMEDY


def test_option_that_has_become_required_has_upgrade_step(today: set[str]) -> None:
    required = [line for line in today - RELEASED if line.endswith(" required")]
    of_released = [line for line in required if f"{' '.join(line.split()[:2])} exists" in RELEASED]
    assert without_upgrade_step(of_released, upgrade_steps()) == [], REMEDY


@pytest.mark.parametrize(
    ("changed", "step", "left"),
    [
        (["module a option wait"], "", 1),
        (["module a option wait"], "Do not wait.", 1),
        (["module a option wait"], "Remove ``wait_ms``.", 1),
        (["module a option wait"], "The module ``a`` is faster.", 1),
        (["module a option wait", "module a option wait default 5", "module a option wait choice 5"], "``wait``", 0),
        (["module a option wait", "module a option wait_ms"], "Remove ``wait``.", 1),
        (["module a option wait default 5"], "Set ``wait: 5``.", 0),
        (["module a option mode choice old"], "Set ``mode`` anew.", 1),
        (["module a exists", "module a option wait", "group all has a"], "Replace ``a``.", 0),
        (["a.rows", "a.rows.what", "a.rows_ms"], "``rows`` is gone.", 1),
        (["module a result rows.what"], "``rows[].what`` is gone.", 0),
    ],
)
def test_upgrade_step_covers_only_what_it_names(changed: list[str], step: str, left: int) -> None:
    assert len(without_upgrade_step(changed, step)) == left


def test_recorded_names_are_of_every_kind_and_none_is_internal() -> None:
    assert {
        "module health_check option phase choice after",
        "module failover option redis_password environment REDIS_PASSWORD",
        "module failover result timeline.kind",
        "phases_ms catch_up",
        "error roll_back_failed",
        "check no_tilt",
        "module failover option strategy default 'auto'",
        "role failover option failover_target",
        "role failover sets failover_result",
        "role failover exports redis_ha_failover",
        "playbook failover variable target",
        "filter report result _value.headline",
        "survey workflow variable target",
    } <= RELEASED
    assert not RELEASED & {"module guard exists", "group all has guard", "filter decide exists"}
    assert "failover.new_master.host" in read_public_names("results.txt")
