# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The commands on the pages work as they stand. Only the addresses are replaced, by those of a deployment.

A command that stands on several pages runs once. Before each block 192.0.2.21 is the master, as the pages assume.
"""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from lab import Deployment
from lab.checkout import CHECKOUT, COLLECTIONS
from lab.runners.manual_pages import (
    RUN_AS_A_WHOLE,
    CodeBlock,
    code_blocks,
    dedicated_test_for,
    matches_documented_output,
    replace_example_addresses,
    why_command_is_untested,
)
from lab.runners.modules import run_module
from lab.runners.playbooks import Workspace

# Each command starts Ansible.
pytestmark = pytest.mark.timeout(420)
HOSTS = ("127.0.0.1", "127.0.0.2", "127.0.0.3")
BLOCKS = tuple(code_blocks())
SHOWS_OUTPUT_OF = {
    "README.md": "-e target=",
    "docs/guides/maintenance-window.md": "-e avoid=",
    "docs/guides/drain.md": "-e drain_hosts=",
}
"""For each page, a part of the command whose output it shows."""


def to_run() -> Iterator[tuple[CodeBlock, tuple[str, ...]]]:
    """The blocks to run, each with the commands that no earlier block and no other test runs."""
    done = {command for block in BLOCKS if block.page in RUN_AS_A_WHOLE for command in block.commands}
    for block in BLOCKS:
        commands = [
            command
            for command in block.commands
            if command not in done and not dedicated_test_for(command) and not why_command_is_untested(command)
        ]
        done.update(commands)
        if commands:
            yield block, tuple(commands)


TO_RUN = tuple(to_run())


@pytest.fixture(scope="module")
def deployment() -> Iterator[Deployment]:
    with Deployment(down_after_ms=10_000, failover_timeout_ms=10_000, host=HOSTS) as started:
        started.ask_every_second()
        yield started


@pytest.fixture(scope="module")
def folder(deployment: Deployment, workspace: Workspace) -> Path:
    """The folder in which the commands run. It holds what the pages assume there: a checkout, and the files that they show or mention."""
    checkout = workspace.folder / "checkout"
    shutil.copytree(CHECKOUT, checkout, ignore=shutil.ignore_patterns(".*", "__pycache__", "output", "*.tar.gz"))
    for name in ("sentinel.yml", "switchover.yml"):
        shown = next(block for block in BLOCKS if block.text.startswith(f"# {name}"))
        (checkout / name).write_text(replace_example_addresses(deployment, shown.text))
    rows = (f"redis-{host[-1]} ansible_host={host} ansible_connection=local" for host in HOSTS)
    (checkout / "inventory").write_text(
        "".join(f"{row} ansible_python_interpreter={workspace.python}\n" for row in rows)
    )
    return checkout


def environment(workspace: Workspace, *, installs: bool = False) -> dict[str, str]:
    """The environment of a command. What a command installs goes into a folder of its own, never into this checkout. Later commands use it."""
    inherited = {name: value for name, value in os.environ.items() if not name.startswith("REDIS_")}
    own = workspace.folder / "collections"
    paths = [own] if installs else [own, COLLECTIONS]
    # The hosts that the inventory plugin finds are addresses of this machine, which may have no SSH server.
    here = {"ANSIBLE_TRANSPORT": "local", "ANSIBLE_PYTHON_INTERPRETER": workspace.python}
    return {**inherited, **workspace.environment(here), "ANSIBLE_COLLECTIONS_PATH": os.pathsep.join(map(str, paths))}


def run(words: list[str], folder: Path, environment: dict[str, str], typed: str | None = None) -> str:
    ran = subprocess.run(words, input=typed, cwd=folder, env=environment, capture_output=True, text=True, check=False)
    assert ran.returncode == 0, ran.stdout[-4000:] + ran.stderr[-4000:]
    return ran.stdout


def lead_back(deployment: Deployment) -> None:
    """Make the first node the master again, whatever the block before has left, and wait until the deployment is ready."""
    deployment.wait_for(lambda: led_back(deployment), 60, "the first node to be the master")
    deployment.wait_ready()


def led_back(deployment: Deployment) -> bool:
    """Move the master to the first node. Returns False if a Sentinel takes that node for down, as may happen for a moment on a busy machine."""
    first = deployment.nodes()[0]
    if deployment.master() is first:
        return True
    sentinels = deployment.sentinel_addresses
    moved = run_module("failover", sentinels=sentinels, master_name="mymaster", target=first.address)
    assert moved["outcome"] == "switched" or moved["error"] == "target_down", moved
    return bool(moved["outcome"] == "switched")


@pytest.mark.parametrize(("block", "commands"), TO_RUN, ids=[str(block) for block, _commands in TO_RUN])
def test_documented_shell_commands_succeed_on_real_deployment(
    block: CodeBlock, commands: tuple[str, ...], deployment: Deployment, folder: Path, workspace: Workspace
) -> None:
    lead_back(deployment)
    script = "\n".join(["set -eu", *(replace_example_addresses(deployment, command) for command in commands)])
    installs = any(command.startswith("ansible-galaxy ") for command in commands)
    output = run(["bash"], folder, environment(workspace, installs=installs), script)
    for word, count in re.findall(r"\b(failed|unreachable)=(\d+)", output):
        assert count == "0", (word, output[-4000:])
    if "switchover.yml --check" in block.text:
        assert re.findall(r"\bchanged=(\d+)", output) == ["1", "1", "0"]
        assert deployment.master() is deployment.nodes()[1]
    if block.page in SHOWS_OUTPUT_OF and SHOWS_OUTPUT_OF[block.page] in "\n".join(commands):
        assert matches_documented_output(block.page, output), output


def test_documented_python_example_switches_over_without_loss(
    deployment: Deployment, workspace: Workspace, tmp_path: Path
) -> None:
    lead_back(deployment)
    (block,) = (block for block in BLOCKS if block.page == "docs/guides/switchover.md" and block.language == "python")
    output = run(
        [sys.executable, "-c", replace_example_addresses(deployment, block.text)], tmp_path, environment(workspace)
    )
    outcome, lossless, gap_ms = output.split()
    assert (outcome, lossless) == ("switched", "True")
    assert 0 < float(gap_ms) < 10_000
    assert deployment.master() is not deployment.nodes()[0]
