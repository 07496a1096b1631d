# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run the last release on real servers, and keep what it returned and wrote. Run `surface.py` first.

results.txt has the keys of the results of its examples. baseline.json, history.jsonl, pending.json and the state files are as the release wrote them.
cordon.json has the `replica-priority` of a node before its cordon, and with it. cordon-unsaved.json has the settings of a node whose cordon was not saved.
redis.conf.lent has the lines that lend a role to a read-only redis.conf. redis.conf.applied is from the example project.
A sample is dropped if one of the same shape is kept already.
"""

from __future__ import annotations

import json
import shutil
import socket
import subprocess
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from tools.surface import unpacked

from lab import Deployment
from lab.checkout import CHECKOUT
from lab.errors import LabError
from lab.faults.unwritable_config import LAYOUTS, read_only_files
from lab.releases.records import (
    FOLDER,
    HOSTS,
    LAST_COMMIT,
    LAST_RELEASE,
    inventory_for_examples,
    render_applied_config,
    result_keys,
    run_examples,
    store_public_names,
)
from lab.runners.playbooks import PlaybookRun, Workspace
from lab.servers.replica_priority import priority


def _demand(run: PlaybookRun, status: str = "successful") -> None:
    if run.status != status:
        raise LabError(f"the playbook ended {run.status}:\n{run.stdout[-3000:]}")


def record_history(deployment: Deployment, workspace: Workspace, environment: Mapping[str, str], folder: Path) -> None:
    """Keep the history of a move, of a run that had nothing to do, and of a refusal."""
    history, old = workspace.folder / "history.jsonl", deployment.master()
    given = {"master_name": "mymaster", "history_file": str(history), "failover_report": False}
    for more, status in (
        ({"avoid": old.host}, "successful"),
        ({"avoid": old.host}, "successful"),
        ({"expected_master": old.address}, "failed"),
    ):
        _demand(workspace.run("failover.yml", {**given, **more}, environment=environment), status)
    shutil.copyfile(history, folder / history.name)


def record_pending(workspace: Workspace, environment: Mapping[str, str], folder: Path) -> None:
    """Keep the pending file of a run that was killed after its move."""
    workspace.type(
        "exec ansible-playbook redis_ha.sentinel.failover -e master_name=mymaster -e history_file=killed.jsonl >killed.log 2>&1",
        ANSIBLE_CALLBACK_PLUGINS=str(CHECKOUT / "tests/lab/runners/callbacks"),
        LAB_KILL_AT="Wait for late replicas",
        LAB_KILL_COUNT="1",
        **environment,
    )
    (pending,) = workspace.folder.glob(".killed.jsonl.*.pending")
    (folder / "pending.json").write_text(pending.read_text().replace(f'"{socket.gethostname()}:', '"controller:'))


def record_states(workspace: Workspace, environment: Mapping[str, str], folder: Path) -> None:
    """Keep the state file of a rolling maintenance that has stopped after its first host, and of the same one when it is done."""
    state, tasks = workspace.folder / "state.json", workspace.folder / "maintain.yml"
    given = {"rolling_maintenance_tasks": str(tasks), "rolling_state_file": str(state)}
    stop = f"(lookup('file', '{state}') | from_json).done | length > 0"
    for name, when, status in (("stopped", stop, "failed"), ("done", "false", "successful")):
        tasks.write_text(json.dumps([{"ansible.builtin.fail": {}, "when": when}]))
        _demand(
            workspace.run(
                "rolling_maintenance.yml", given, environment=environment, inventory=inventory_for_examples(workspace)
            ),
            status,
        )
        shutil.copyfile(state, folder / f"state-{name}.json")


def record_cordon(deployment: Deployment, workspace: Workspace, environment: Mapping[str, str], folder: Path) -> None:
    """Keep what a cordon makes of a priority that the operator has set, and how it notes that it was not saved."""
    node, unsaved = deployment.replicas()
    for replica in (node, unsaved):
        replica.command("CONFIG", "SET", "replica-priority", 42)
    play = {
        "hosts": "localhost",
        "gather_facts": False,
        "tasks": [
            {"redis_ha.sentinel.cordon": {"hosts": [node.host]}},
            {"redis_ha.sentinel.cordon": {"hosts": [unsaved.host], "rewrite_config": False}},
        ],
    }
    (workspace.folder / "cordon.yml").write_text(json.dumps([play]))
    _demand(
        workspace.run(
            "cordon.yml",
            {},
            project=workspace.folder,
            environment=environment,
            inventory=inventory_for_examples(workspace),
        )
    )
    (folder / "cordon.json").write_text(json.dumps({"before": 42, "cordoned": priority(node)}) + "\n")
    with unsaved.client() as client:
        settings = client.config_get("replica-priority", "cluster-migration-barrier")
    (folder / "cordon-unsaved.json").write_text(json.dumps(settings, sort_keys=True) + "\n")


def record_lent_role(tree: Path, folder: Path) -> None:
    """Keep the lines that rolling maintenance adds to a file which the node cannot write."""
    with Deployment(replicas=0, sentinels=0) as deployment, read_only_files(deployment, LAYOUTS[0]):
        (node,) = deployment.nodes()
        own = node.config_path.read_text()
        (script,) = tree.glob("roles/*/files/redis_ha_pending_edits.sh")
        for action in ("copy", "put_back"):
            subprocess.run(["sh", script, action, node.config_path, str(node.pid), "192.0.2.22 6379"], check=True)
        if not (lent := node.config_path.read_text().removeprefix(own)):
            raise LabError("no role was lent: run this as root")
        (folder / "redis.conf.lent").write_text(lent)


def record_stored(tree: Path, folder: Path) -> None:
    """Keep the results of the examples, and the files that the release stores."""
    with (
        Deployment(host=HOSTS, down_after_ms=10_000, failover_timeout_ms=10_000) as deployment,
        Workspace(pipelining=False) as workspace,
    ):
        deployment.ask_every_second()
        environment = {
            "ANSIBLE_COLLECTIONS_PATH": str(tree.parents[2]),
            "PYTHONPATH": "",
            "REDIS_SENTINELS": deployment.sentinel_addresses[0],
            "USER": "ann",
        }
        run = run_examples(deployment, workspace, environment)
        _demand(run)
        store_public_names("results.txt", result_keys(run))
        (checked,) = run.results("Check whether a switchover would")
        (folder / "baseline.json").write_text(json.dumps(checked["snapshot"]) + "\n")
        record_history(deployment, workspace, environment, folder)
        record_states(workspace, environment, folder)
        record_pending(workspace, environment, folder)
        record_cordon(deployment, workspace, environment, folder)
        (folder / "redis.conf.applied").write_text(render_applied_config(tree, workspace))


def _keys(value: Any, above: str = "") -> Iterator[str]:
    if isinstance(value, list):
        for element in value:
            yield from _keys(element, above)
    elif isinstance(value, dict):
        for key, inner in value.items():
            # Addresses are data, and a format's number is part of the shape.
            path = f"{above}.{'*' if '.' in key else key}"
            yield f"{path} {inner}" if key == "format" else path
            yield from _keys(inner, path)


def shape_of(sample: Path) -> object:
    """The keys of each record in a sample. Of a node's settings, the values count too."""
    text = sample.read_text()
    if sample.name.startswith(("cordon", "redis.conf")):
        return text
    return [set(_keys(json.loads(line))) for line in text.splitlines()]


def main() -> None:
    """Write the files of the last release."""
    folder = FOLDER / LAST_RELEASE
    folder.mkdir(exist_ok=True)
    with unpacked(LAST_COMMIT) as tree:
        record_lent_role(tree, folder)
        record_stored(tree, folder)
    for sample in list(folder.iterdir()):
        if shape_of(sample) in (shape_of(other) for other in FOLDER.glob(f"*/{sample.name}") if other != sample):
            sample.unlink()


if __name__ == "__main__":
    main()
