# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What tests/releases keeps, and how the examples of the last release are run.

Its files have the last release's names and examples. Its folders have samples of what releases stored, each under the
first release that wrote such a file. tools/surface.py and tools/record.py write them all.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from lab.checkout import CHECKOUT
from lab.runners.manual_pages import replace_example_addresses
from lab.runners.playbooks import PlaybookRun, Workspace
from lab.servers.deployment import Deployment

FOLDER = CHECKOUT / "tests" / "releases"
LAST_RELEASE, LAST_COMMIT = "4.0.0", "4af7c62b"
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


def read_public_names(file: str) -> set[str]:
    """The last release's names in surface.txt or results.txt."""
    return set((FOLDER / file).read_text().splitlines())


def store_public_names(file: str, found: Iterable[str]) -> None:
    """Replace surface.txt or results.txt."""
    (FOLDER / file).write_text("".join(f"{name}\n" for name in sorted(found)))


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
    found = sorted(path.parent.name for path in FOLDER.glob(f"*/{name}"))
    assert found, f"no sample of {name} is kept"
    return found


def documented_examples() -> dict[str, Any]:
    """The examples of the last release: `modules`, `plays` and `commands`."""
    return json.loads((FOLDER / "examples.json").read_text())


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


def _example_plays() -> Iterator[dict[str, Any]]:
    found = documented_examples()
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
    deployment: Deployment, workspace: Workspace, environment: Mapping[str, str] | None = None
) -> PlaybookRun:
    """Run the examples of modules and roles in one playbook. Only addresses, names of masters and a folder are replaced."""
    folder = workspace.folder / "examples"
    folder.mkdir()
    for name in OWN_TASKS:
        (folder / name).write_text(json.dumps([{"ansible.builtin.debug": {"msg": name}}]))
    plays = [json.dumps(play) for play in _example_plays()]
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
