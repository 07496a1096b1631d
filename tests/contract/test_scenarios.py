# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Molecule's scenarios run in parallel, so no two of them may share the name or the address of a host."""

from __future__ import annotations

import re
from collections import Counter
from pathlib import Path

import jinja2
import yaml
from tools.scenarios import SCENARIO_NUMBERS

from lab.machine import HOST_TOO_SLOW

INVENTORIES = sorted(Path(__file__).resolve().parents[2].glob("molecule/*/inventory/hosts.yml"))


def test_no_two_scenarios_have_a_host_of_one_name() -> None:
    hosts = [name for file in INVENTORIES for name in re.findall(r"^ +([a-z_]+-\d+):", file.read_text(), re.MULTILINE)]
    assert len(hosts) > 30
    assert [name for name, count in Counter(hosts).items() if count > 1] == []


def test_each_scenario_has_a_number_of_its_own() -> None:
    groups = [
        yaml.safe_load(file.read_text())["all"] for file in INVENTORIES if file.parts[-3] not in ("default", "shared")
    ]
    numbers = [group["vars"]["scenario_number"] for group in groups]
    assert sorted(set(numbers)) == sorted(numbers)
    assert set(numbers) <= set(range(SCENARIO_NUMBERS))


def test_each_scenario_has_an_inner_network_of_its_own() -> None:
    shared = yaml.safe_load((INVENTORIES[0].parents[2] / "shared/inventory/group_vars/all.yml").read_text())
    name = jinja2.Template(shared["inner_network"])
    assert (
        len({name.render(run="run", scenario_number=number) for number in range(SCENARIO_NUMBERS)}) == SCENARIO_NUMBERS
    )


def test_the_scenario_failover_knows_a_slow_machine_by_the_same_words_as_other_tests() -> None:
    (inventory,) = (file for file in INVENTORIES if file.parts[-3] == "failover")
    assert yaml.safe_load(inventory.read_text())["all"]["vars"]["host_too_slow"] == f"^{HOST_TOO_SLOW.pattern}"
