# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A site with two deployments, on which tests run plays as users write them. The servers say what has happened."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from lab.runners.modules import run_module
from lab.runners.playbooks import Workspace
from lab.servers.deployment import Deployment
from lab.servers.replica_priority import priority

ASK_ROLE = "bash -c 'exec 3<>/dev/tcp/{}/{}; echo ROLE >&3; head -n 3 <&3 | tail -n 1'"
NEXT = {"name": "Patch the host", "debug": {"msg": "NEXT {{ inventory_hostname }} {{ lookup('pipe', ask_role) }}"}}
"""The task after the role. It shows what the node on its host is at that moment."""
LEAVE = ["{{ inventory_hostname }}"]


def role_task(name: str, form: str = "import_role", **keywords: Any) -> dict[str, Any]:
    """A task that calls a role of the collection."""
    return {form: {"name": f"redis_ha.sentinel.{name}"}, **keywords}


def play(*tasks: dict[str, Any], hosts: str = "east1,east2", **keywords: Any) -> dict[str, Any]:
    """A play that ends with `NEXT`."""
    return {"hosts": hosts, "gather_facts": False, "tasks": [*tasks, NEXT], **keywords}


def playbook(name: str, **variables: Any) -> dict[str, Any]:
    """The import of a playbook of the collection."""
    return {"import_playbook": f"redis_ha.sentinel.{name}", "vars": variables}


@dataclass(frozen=True)
class PlayOutcome:
    """How a run has ended.

    Attributes:
        text: The output, on one line.
        moves: How often a node was promoted. A move counts once if it had to correct Sentinel's choice, as on a busy machine.
    """

    status: int
    text: str
    moves: int

    @property
    def went_on(self) -> dict[str, str]:
        """For each host that has reached `NEXT`, the role of its node then."""
        return dict(re.findall(r'"msg": "NEXT (\S+) (\w+)', self.text))

    def of_play(self, name: str) -> PlayOutcome:
        """The outcome with only the output of the play of this name. So one run can hold a play for each case."""
        batches = [part for part in self.text.split("PLAY [") if part.startswith(f"{name}] ")]
        assert batches, f"no play {name} has run"
        return replace(self, text=" ".join(batches))

    def shown(self, label: str) -> list[str]:
        """The words that a task has printed behind a label, for each host."""
        return sorted(re.findall(rf'"msg": "{label} ([^"]*)"', self.text))


@dataclass(frozen=True)
class UserProject:
    """The groups `east` and `west`, with three hosts each. Every host has a node and a Sentinel."""

    workspace: Workspace
    east: Deployment
    west: Deployment

    def write(self, name: str, content: Any) -> Path:
        """Write a file of the site. Anything but a text is written as JSON."""
        path = self.workspace.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(content if isinstance(content, str) else json.dumps(content))
        return path

    def run(self, *plays: dict[str, Any], words: str = "", **environment: str) -> PlayOutcome:
        """Run a playbook of these plays."""
        self.write("site.yml", list(plays))
        return self.type(f"ansible-playbook -i hosts site.yml {words}", **environment)

    def type(self, command: str, **environment: str) -> PlayOutcome:
        """Run a command. No run of this tree may show a template that Ansible could not fill in."""
        before = self._promotions()
        status, output = self.workspace.type(command, **environment)
        print(output)
        is_release = "ANSIBLE_COLLECTIONS_PATH" in environment
        assert is_release or not re.search(r"template error|<< error|has no attribute|Traceback", output), output
        corrected = len(re.findall(r"^ +[\d.]+ s +settle .* it is moved again$", output, re.MULTILINE))
        return PlayOutcome(status, " ".join(output.split()), self._promotions() - before - corrected)

    def _promotions(self) -> int:
        nodes = (*self.east.nodes(), *self.west.nodes())
        return sum(len(re.findall("(?:MASTER|PRIMARY) MODE enabled", node.log_text())) for node in nodes)


@contextmanager
def two_deployments() -> Iterator[tuple[Deployment, Deployment]]:
    """The servers of a site. Sentinel does not fail over by itself, even on a busy machine."""
    with (
        Deployment("redis-7.0", host=[f"127.0.0.3{number}" for number in (1, 2, 3)], down_after_ms=30_000) as east,
        Deployment("redis-7.0", host=[f"127.0.0.4{number}" for number in (1, 2, 3)], down_after_ms=30_000) as west,
    ):
        east.ask_every_second()
        west.ask_every_second()
        yield east, west


@contextmanager
def make_user_project(east: Deployment, west: Deployment, keeps_east: bool = False) -> Iterator[UserProject]:
    """A new site on these servers. Each master is on the second host of its group, so the first host of a play does not have it.

    With `keeps_east`, the servers of east stay as they are.
    """
    with Workspace() as workspace:
        site = UserProject(workspace, east, west)
        inventory = {}
        for group, deployment in (("east", east), ("west", west)):
            if not (keeps_east and deployment is east):
                _lift_cordons(deployment)
                _move_to_second_host(deployment)
            hosts = {
                f"{group}{number}": {
                    "redis_ha_address": node.host,
                    "own_sentinel": sentinel.address,
                    "config_file": str(node.config_path),
                    "ask_role": ASK_ROLE.format(node.host, node.port),
                }
                for number, (node, sentinel) in enumerate(zip(deployment.nodes(), deployment.sentinels, strict=True), 1)
            }
            variables = {"redis_ha_sentinels": deployment.sentinel_addresses[0], "redis_ha_master_name": "mymaster"}
            inventory[group] = {"hosts": hosts, "vars": variables}
        inventory["all"] = {"vars": {"ansible_connection": "local", "ansible_python_interpreter": workspace.python}}
        site.write("hosts", inventory)
        yield site


def _lift_cordons(deployment: Deployment) -> None:
    if hosts := [node.host for node in deployment.nodes() if priority(node) != 100]:
        run_module("cordon", sentinels=deployment.sentinel_addresses, hosts=hosts, state="absent")


def _move_to_second_host(deployment: Deployment) -> None:
    target = deployment.nodes()[1]
    if deployment.master() is not target:
        deployment.wait_ready(60)
        options = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", "target": target.address}
        result = run_module("failover", **options)
        assert deployment.master() is target, result
    deployment.wait_ready(60)
