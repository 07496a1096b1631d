# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run a release on real servers, and keep what it returned and wrote: `record.py VERSION`, after `surface.py VERSION`.

results.txt has the keys of the results of its examples. baseline.json, history.jsonl, pending.json and the state files are as the release wrote them.
cordon.json has the `replica-priority` of a node before its cordon, and with it.
plays.json has how the plays of lab/releases/plays.py end, where that differs from the release before.
cordon-unsaved.json has the settings of a node whose cordon was not saved. redis.conf.applied is from the example project.
"""

from __future__ import annotations

import argparse
import json
import shutil
import socket
import sys
from collections.abc import Mapping, Sequence
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

from tools.surface import unpacked

from lab import Deployment
from lab.checkout import CHECKOUT
from lab.errors import LabError
from lab.releases.plays import CASES, comparable_play_outcome, recorded_play_names
from lab.releases.records import (
    COMMITS,
    FOLDER,
    HOSTS,
    RELEASES,
    inventory_for_examples,
    read_patched_file,
    render_applied_config,
    result_keys,
    run_examples,
    store_patched_file,
    store_public_names,
)
from lab.runners.playbooks import PlaybookRun, Workspace
from lab.servers.binaries import install_lock
from lab.servers.replica_priority import priority
from lab.sites.user_plays import two_deployments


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
        LAB_KILL_AT="Record the result of the move",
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
    if settings["cluster-migration-barrier"] != "1":
        (folder / "cordon-unsaved.json").write_text(json.dumps(settings, sort_keys=True) + "\n")


def record_stored(release: str, tree: Path, folder: Path) -> None:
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
        run = run_examples([release], deployment, workspace, environment)
        _demand(run)
        store_public_names(release, "results.txt", result_keys(run))
        # The example of health_check had the first of these names up to 1.2.0.
        (checked,) = run.results("Look whether the deployment is fit") or run.results(
            "Check whether a switchover would"
        )
        baseline = checked["snapshot"]
        (folder / "baseline.json").write_text(json.dumps(baseline) + "\n")
        if (tree / "playbooks/history.yml").exists():
            record_history(deployment, workspace, environment, folder)
        if (tree / "roles/rolling").exists():
            record_states(workspace, environment, folder)
        if (tree / "plugins/modules/record_moves.py").exists():
            record_pending(workspace, environment, folder)
        if (tree / "plugins/modules/cordon.py").exists():
            record_cordon(deployment, workspace, environment, folder)
        if (tree / "examples/templates/wanted.conf.j2").exists():
            (folder / "redis.conf.applied").write_text(render_applied_config(tree, workspace))


def store_outcome(release: str, name: str, outcome: dict[str, Any]) -> None:
    """Keep how one play has ended on a release, and forget the plays that no longer exist."""
    # A recording of another release rewrites the same files.
    with install_lock("recorded-plays"):
        found = read_patched_file("plays.json").get(release, {}) | {name: outcome}
        store_patched_file(release, "plays.json", {play: found[play] for play in CASES if play in found})


def record_plays(release: str, tree: Path, patterns: Sequence[str]) -> None:
    """Keep how the plays end whose names match one of some patterns."""
    with two_deployments() as servers:
        for name in (
            name for name in recorded_play_names(release) if any(fnmatchcase(name, pattern) for pattern in patterns)
        ):
            with CASES[name].site(*servers) as site:
                ended = CASES[name].run(site, ANSIBLE_COLLECTIONS_PATH=str(tree.parents[2]))
                store_outcome(release, name, comparable_play_outcome(site, ended))


def main(arguments: Sequence[str]) -> None:
    """Write the files of one release."""
    parser = argparse.ArgumentParser(prog="record.py", description="Keeps what a release returns and writes.")
    parser.add_argument("release", choices=RELEASES, help="as for surface.py")
    parser.add_argument(
        "--plays", nargs="+", metavar="PATTERN", help="record the plays of these names, and nothing else"
    )
    given = parser.parse_args(arguments)
    with unpacked(COMMITS[given.release]) as tree:
        if not given.plays:
            record_stored(given.release, tree, FOLDER / given.release)
        record_plays(given.release, tree, given.plays or ["*"])


if __name__ == "__main__":
    main(sys.argv[1:])
