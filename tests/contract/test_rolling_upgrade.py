# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""docs/guides/rolling-maintenance.md shows the same rolling upgrade that the scenario `rolling_maintenance` runs."""

from __future__ import annotations

import re
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[2]
SCENARIO = ROOT / "molecule/rolling_maintenance"


def test_upgrade_guide_and_molecule_scenario_run_same_playbooks() -> None:
    section = (ROOT / "docs/guides/rolling-maintenance.md").read_text().split("## Upgrade the servers", 1)[1]
    section = section.split("### A new major version")[1]
    plays = yaml.safe_load((SCENARIO / "converge.yml").read_text())
    (upgrade,) = (play for play in plays if play["name"] == "Upgrade every server of each host")
    rolled = yaml.safe_load((SCENARIO / "tasks/roll.yml").read_text())[0]["vars"]["playbook"]
    ran = [task["vars"].get("playbook", rolled) for task in upgrade["tasks"] if "vars" in task]
    assert re.findall(r"^ansible-playbook (\S+)", section, re.MULTILINE) == ran
    assert ran == ["redis_ha.sentinel.drain", "redis_ha.sentinel.rolling_maintenance"]
