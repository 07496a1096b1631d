# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What is kept of each release in tests/releases, and how its examples are run. tools/surface.py and tools/record.py write these files."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from lab.checkout import CHECKOUT
from lab.releases.patches import apply_patch, make_patch
from lab.runners.manual_pages import replace_example_addresses
from lab.runners.playbooks import PlaybookRun, Workspace
from lab.servers.deployment import Deployment

FOLDER = CHECKOUT / "tests" / "releases"
COMMITS = {
    # These four were all numbered 0.1.0, so they go by their commits.
    **{commit: commit for commit in ("46150c5", "1d81442", "c226b7fd", "4227e575")},
    "1.0.0": "5c3b63b9",
    "1.1.0": "e5a2ab79",
    "1.2.0": "aa357a02",
    "1.3.0": "3b89ef53",
    "1.4.0": "da0a2daa",
    "1.5.0": "0eb2d6d1",
    "1.6.0": "7aa17394",
    "1.7.0": "d0559b6e",
}
"""The commit or tag of each release, oldest first."""
RELEASES = tuple(COMMITS)
LAST_RELEASE = RELEASES[-1]
HOSTS = ("127.0.0.2", "127.0.0.3", "127.0.0.4")
"""Where the servers for the examples are."""
COLLECTION = "redis_ha.sentinel."
OWN_TASKS = ("silence_alerts.yml", "move_virtual_address.yml", "call_somebody.yml")
"""The files of the user that the examples name."""
OF_ANSIBLE = ("invocation", "exception", "warnings", "deprecations", "ansible_facts")
LEAD_BACK = {
    "name": "Put the master where the examples expect it",
    "redis_ha.sentinel.failover": {"master_name": "mymaster", "target": "192.0.2.21:6379"},
    "register": "led_back",
    # On a busy machine a Sentinel may take a node for down for a moment.
    "until": "led_back is succeeded",
    "retries": 10,
    "delay": 1,
}
SETTLE = {
    "name": "Wait until every Sentinel is connected to both replicas",
    "redis_ha.sentinel.topology_info": {"master_name": "mymaster"},
    "register": "seen",
    "until": "seen.masters.mymaster.sentinels | map(attribute='replicas') | flatten | selectattr('link_up')"
    " | selectattr('flags', 'eq', ['slave']) | list | length == 6",
    "retries": 60,
    "delay": 1,
}


def read_recorded_file(release: str, name: str) -> str:
    """The text of a file that is kept of a release."""
    return (FOLDER / release / name).read_text()


def read_public_names(release: str, file: str) -> set[str]:
    """Read the names of one release from surface.txt or results.txt.

    These files list each name once, in sections. A heading such as `[1.1.0 1.2.0]` says which releases have them.
    """
    sections = (section.splitlines() for section in (FOLDER / file).read_text().split("\n\n") if section)
    return {name for heading, *lines in sections if release in heading.strip("[]").split() for name in lines}


def store_public_names(release: str, file: str, found: Iterable[str]) -> None:
    """Replace the names of one release in surface.txt or results.txt."""
    by_release = {other: read_public_names(other, file) for other in RELEASES} | {release: set(found)}
    sections: dict[str, str] = {}
    for name in sorted(set().union(*by_release.values())):
        heading = " ".join(other for other in RELEASES if name in by_release[other])
        sections[heading] = f"{sections.get(heading, '')}{name}\n"
    (FOLDER / file).write_text("\n".join(f"[{heading}]\n{lines}" for heading, lines in sections.items()))


def render_applied_config(tree: Path, workspace: Workspace) -> str:
    """Render the redis.conf.applied that the example project of a tree writes for some fixed settings."""
    settings = {"redis_settings": {"maxmemory": "1gb", "appendonly": True, "save": ""}}
    local = {"ansible_connection": "local", "ansible_python_interpreter": str(workspace.python)}
    applied = workspace.folder / "redis.conf.applied"
    status, output = workspace.type(
        f"ansible redis-1 -i {tree}/examples/inventory -e '{json.dumps({**settings, **local})}' "
        f"-m template -a 'src={tree}/examples/templates/wanted.conf.j2 dest={applied}'"
    )
    assert status == 0, output
    return applied.read_text()


def releases_with_file(name: str) -> list[str]:
    """The releases of which a file of this name is kept."""
    return [release for release in RELEASES if (FOLDER / release / name).exists()]


def releases_with_distinct_file(name: str) -> list[str]:
    """One release for each content of a file, so that releases which have stored the same share a test."""
    return list({read_recorded_file(release, name): release for release in releases_with_file(name)}.values())


def read_patched_file(name: str) -> dict[str, dict[str, Any]]:
    """The whole data of plays.json or examples.json, by release. Each file is a patch for the data of the release before."""
    by_release = {}
    data: dict[str, Any] = {}
    for release in releases_with_file(name):
        data = by_release[release] = apply_patch(data, json.loads(read_recorded_file(release, name)))
    return by_release


def store_patched_file(release: str, name: str, data: dict[str, Any]) -> None:
    """Replace the data of one release in plays.json or examples.json.

    The patch of the next release is rewritten too. Otherwise that release would inherit an outcome that it never had.
    """
    by_release = read_patched_file(name) | {release: data}
    patches = {}
    earlier: dict[str, Any] = {}
    for other in (other for other in RELEASES if other in by_release):
        patches[other] = make_patch(earlier, by_release[other])
        earlier = apply_patch(earlier, patches[other])
    for other, patch in patches.items():
        (FOLDER / other / name).write_text(json.dumps(patch, indent=1) + "\n")


def documented_examples(release: str) -> dict[str, Any]:
    """The examples of a release: `modules`, `plays` and `commands`."""
    found = read_patched_file("examples.json")[release]
    # A patch keeps no order of keys, and the examples run in this one.
    return {**found, "modules": dict(sorted(found["modules"].items()))}


def _play(tasks: Sequence[Mapping[str, Any]], hosts: str = "localhost") -> dict[str, Any]:
    return {"hosts": hosts, "gather_facts": False, "tasks": list(tasks)}


def _moves(example: Mapping[str, Any]) -> bool:
    return not example.get("check_mode") and bool(re.search(r"sentinel\.(failover|drain)\b", str(example)))


def _prepared(task: Mapping[str, Any]) -> list[Mapping[str, Any]]:
    if target := task.get(f"{COLLECTION}recover", {}).get("target"):
        # The example names a master. Which replica the examples before it have promoted is chance.
        return [{**LEAD_BACK, f"{COLLECTION}failover": {"master_name": "mymaster", "target": target}}, SETTLE, task]
    if not _moves(task):
        return [task]
    # An example with `vars` goes on from the one before it.
    return [task, SETTLE] if "vars" in task else [LEAD_BACK, SETTLE, task, SETTLE]


def _plays_of(release: str) -> Iterator[dict[str, Any]]:
    found = documented_examples(release)
    for tasks in found["modules"].values():
        steps = [step for task in tasks for step in _prepared(task)]
        # No master can be led back to a host that the first example has cordoned.
        first = [LEAD_BACK, SETTLE] if f"{COLLECTION}cordon" in tasks[0] else []
        yield _play([*first, *steps], hosts="192.0.2.21")
    for play in found["plays"]:
        if hosts := play.get("vars", {}).get("cordon_hosts"):
            # The examples after it need both replicas.
            yield {**play, "post_tasks": [{f"{COLLECTION}cordon": {"hosts": hosts, "state": "absent"}}]}
        else:
            yield {**play, "pre_tasks": [LEAD_BACK, SETTLE], "post_tasks": [SETTLE]} if _moves(play) else play
    for name in ("status", "precheck"):
        yield {"ansible.builtin.import_playbook": f"{COLLECTION}{name}", "vars": {"master_name": "mymaster"}}


def inventory_for_examples(workspace: Workspace) -> str:
    """The controller, and the hosts of the servers by their addresses."""
    local = f"ansible_connection=local ansible_python_interpreter={workspace.python}"
    return "".join(f"{host} {local}\n" for host in ("localhost", *HOSTS))


def run_examples(
    releases: Sequence[str], deployment: Deployment, workspace: Workspace, environment: Mapping[str, str] | None = None
) -> PlaybookRun:
    """Run the examples of modules and roles in one playbook, each once. Only addresses, names of masters and a folder are replaced."""
    folder = workspace.folder / "examples"
    folder.mkdir()
    for name in OWN_TASKS:
        (folder / name).write_text(json.dumps([{"ansible.builtin.debug": {"msg": name}}]))
    texts = (json.dumps(play) for release in releases for play in _plays_of(release))
    # A release that only rewords the names of its tasks has no new example.
    plays = {re.sub(r'"name": "[A-Z][^"]*"', "", text): text for text in texts}.values()
    # What one example registers would beat the `vars` of a later one's task.
    in_order = sorted(plays, key=lambda text: '"vars": {"moved"' not in text)
    text = f"[{', '.join(in_order)}]".replace("/var/lib/changes", str(folder))
    (folder / "examples.yml").write_text(
        replace_example_addresses(deployment, re.sub(r'"(orders|shop)"', '"mymaster"', text))
    )
    given = {"REDIS_SENTINELS": deployment.sentinel_addresses[0], **(environment or {})}
    return workspace.run(
        "examples.yml", {}, project=folder, environment=given, inventory=inventory_for_examples(workspace)
    )


def _paths(value: Any, above: str) -> Iterator[str]:
    if isinstance(value, list):
        for element in value:
            yield from _paths(element, above)
    elif isinstance(value, dict):
        for key, inner in value.items():
            if key.isidentifier() and not key.startswith("_") and key not in OF_ANSIBLE:
                yield f"{above}.{key}"
                yield from _paths(inner, f"{above}.{key}")


def result_keys(run: PlaybookRun) -> set[str]:
    """The keys, at any depth, of what the modules returned to the examples, and of what the run handed on."""
    own = (LEAD_BACK["name"], SETTLE["name"])
    found = set(_paths(run.artifacts, "handed_on"))
    for task in (event["event_data"] for event in run.events if event["event"] == "runner_on_ok"):
        # What the roles call is their own affair, and whether the master had to be led back is chance.
        is_example = "/playbooks/" not in task["task_path"] and not task.get("role") and task["task"] not in own
        if is_example and task["task_action"].startswith(COLLECTION):
            found.update(_paths(task["res"], task["task_action"].removeprefix(COLLECTION)))
    return found
