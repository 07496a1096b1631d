# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The wrapper runs the scenarios that it is asked for. They run in parallel, so no two may share the name or the address of a host."""

from __future__ import annotations

import re
import shutil
import socket
from collections import Counter
from pathlib import Path
from unittest.mock import Mock

import jinja2
import pytest
import yaml
from tools import scenarios
from tools.scenarios import SCENARIO_NUMBERS

from lab.containers.docker_cli import DockerCommandError, docker
from lab.errors import NotAvailableError
from lab.machine_load import HOST_TOO_SLOW

pytestmark = pytest.mark.tooling

INVENTORIES = sorted(Path(__file__).resolve().parents[2].glob("molecule/*/inventory/hosts.yml"))


def test_host_names_are_unique_across_molecule_scenarios() -> None:
    hosts = [name for file in INVENTORIES for name in re.findall(r"^ +([a-z_]+-\d+):", file.read_text(), re.MULTILINE)]
    assert len(hosts) > 30
    assert [name for name, count in Counter(hosts).items() if count > 1] == []


def test_molecule_scenario_numbers_are_unique() -> None:
    groups = [
        yaml.safe_load(file.read_text())["all"] for file in INVENTORIES if file.parts[-3] not in ("default", "shared")
    ]
    numbers = [group["vars"]["scenario_number"] for group in groups]
    assert sorted(set(numbers)) == sorted(numbers)
    assert set(numbers) <= set(range(SCENARIO_NUMBERS))


def test_inner_network_names_are_unique_across_molecule_scenarios() -> None:
    shared = yaml.safe_load((INVENTORIES[0].parents[2] / "shared/inventory/group_vars/all.yml").read_text())
    name = jinja2.Template(shared["inner_network"])
    assert (
        len({name.render(run="run", scenario_number=number) for number in range(SCENARIO_NUMBERS)}) == SCENARIO_NUMBERS
    )


def test_failover_scenario_uses_shared_host_too_slow_pattern() -> None:
    (inventory,) = (file for file in INVENTORIES if file.parts[-3] == "failover")
    assert yaml.safe_load(inventory.read_text())["all"]["vars"]["host_too_slow"] == f"^{HOST_TOO_SLOW.pattern}"


IN_THE_LAB = sorted({path.parent.name for path in scenarios.ROOT.glob("molecule/*/molecule.yml")} - {"default"})


@pytest.mark.parametrize(
    ("words", "images", "run"),
    [(["test"], ["redis-7.0"], [[]]), ([], [], [[], IN_THE_LAB]), (["test", "-s", "site"], [], [["site"]])],
)
def test_molecule_wrapper_arguments_select_images_and_scenarios(
    words: list[str], images: list[str], run: list[list[str]], monkeypatch: pytest.MonkeyPatch
) -> None:
    """No names of images mean all of them, and no names of scenarios mean the default one."""
    build, molecule = Mock(return_value=0), Mock(return_value=0)
    monkeypatch.setattr(scenarios, "install_signal_handlers", Mock())
    monkeypatch.setattr(scenarios, "find_leftovers", Mock(return_value=set()))
    monkeypatch.setattr(scenarios, "engine_is_running", Mock(return_value=True))
    monkeypatch.setattr(scenarios, "_build", build)
    monkeypatch.setattr(scenarios, "_beside", molecule)
    scenarios.main(words)
    assert list(build.call_args.args[3]) == images
    assert [sorted(re.findall(r" -s (\w+)", " ".join(call.args[0]))) for call in molecule.call_args_list] == run


def test_docker_command_fails_if_the_engine_never_answers() -> None:
    if not shutil.which("docker"):
        raise NotAvailableError("Docker's client is missing: sudo apt-get install docker.io")
    with socket.create_server(("127.0.0.1", 0)) as stuck, pytest.raises(DockerCommandError, match="did not end within"):
        docker(f"tcp://127.0.0.1:{stuck.getsockname()[1]}", "ps", timeout_s=1)
