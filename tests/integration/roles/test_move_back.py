# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The role move_back, where the nodes share a host or a port."""

from __future__ import annotations

import json
from dataclasses import replace

import pytest

from lab import Deployment
from lab.releases.records import HOSTS
from lab.transcripts import sites

pytestmark = pytest.mark.timeout(900)


@pytest.mark.ci
def test_failback_works_between_nodes_on_same_host(deployment, workspace):
    old, target = deployment.master(), deployment.replicas()[-1]
    history = workspace.folder / "history.jsonl"
    given = {
        "sentinels": deployment.sentinel_addresses,
        "move_back_targets": {"mymaster": target.address},
        "history_file": str(history),
    }
    run = workspace.run("move_back.yml", given)
    assert (run.succeeded, old.host, deployment.master()) == (True, target.host, target), run.stdout
    (move,) = map(json.loads, history.read_text().splitlines())
    assert (move["outcome"], move["lossless"], run.artifacts["redis_ha_move_back"]["changed"]) == (
        "switched",
        True,
        True,
    )


def test_own_play_can_see_which_drain_of_a_failback_has_failed(workspace):
    with sites.healthy(workspace) as site:
        tasks = [
            {"import_role": {"name": "redis_ha.sentinel.move_back"}, "ignore_errors": True},
            {"assert": {"that": ["move_back_result is failed", "move_back_result.results[0] is failed"]}},
            {"assert": {"that": "move_back_result.results[0].masters[0].error == 'node_auth'"}},
        ]
        given = {"move_back_targets": {"mymaster": site.deployment.replicas()[0].address}}
        play = {"hosts": "localhost", "gather_facts": False, "vars": given, "tasks": tasks}
        (workspace.folder / "own.yml").write_text(json.dumps([play]))
        status, output = site.type("ansible-playbook -i inventory own.yml")
        assert status == 0, output


class OnOnePort(Deployment):
    """A deployment whose nodes all have the same port, as they usually do in production."""

    def _new_place(self, name, index, offset):
        place = super()._new_place(name, index, offset)
        return replace(place, port=self.nodes()[0].port) if name and index else place


def test_failback_resolves_target_by_redis_ha_address_rather_than_ansible_host(workspace):
    with OnOnePort(host=HOSTS, down_after_ms=30_000) as three:
        three.ask_every_second()
        master, target, _other = three.nodes()
        inventory = (
            f"localhost ansible_connection=local ansible_python_interpreter={workspace.python}\n"
            f"behind ansible_host={master.host} ansible_port=2222 redis_ha_address={target.host}\n"
        )
        given = {"sentinels": three.sentinel_addresses, "move_back_targets": {"mymaster": f"behind:{target.port}"}}
        run = workspace.run("move_back.yml", given, inventory=inventory)
        assert (run.succeeded, target.command("INFO")["role"]) == (True, "master"), run.stdout
