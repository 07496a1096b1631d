# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""docs/getting-started.md works when it is followed to the letter: with the deployment of `make lab`, and each command as it stands."""

from __future__ import annotations

import json
import os
import re
import shlex
import signal
import socket
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from lab.checkout import CHECKOUT
from lab.runners.ad_hoc import read_results
from lab.runners.make import REAL, checkout_for_make, environment_of_make
from lab.runners.manual_pages import CodeBlock, code_blocks
from lab.runners.playbooks import Workspace
from lab.servers.ports import free_port_range

# Each command starts Ansible.
pytestmark = pytest.mark.timeout(420)
PAGE = "docs/getting-started.md"
BLOCKS = [block for block in code_blocks() if block.page == PAGE]
FIRST_PORT = 7000
END = "== end of a block =="


def translated(text: str, first_port: int) -> str:
    """The text with other ports in place of the page's own, which may be in use on this machine."""
    return re.sub(rf"\b{FIRST_PORT // 1000}00(\d)\b", lambda found: str(first_port + int(found[1])), text)


@pytest.fixture(scope="module")
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[dict[str, Any]]:
    """Run the command of the first terminal. Yields the description of the deployment that it prints, and the first port."""
    (command,) = (command for block in BLOCKS for command in block.commands if command.startswith("make lab"))
    # pytest always resumes a fixture, so the context is exited.
    with free_port_range() as first_port:  # pylint: disable=contextmanager-generator-missing-cleanup
        words = shlex.split(translated(command, first_port))
        process = subprocess.Popen(
            [*words[:-1], f"{words[-1]} --json"],
            cwd=checkout_for_make(tmp_path_factory.mktemp("checkout"), REAL),
            env=environment_of_make(),
            start_new_session=True,
            stdout=subprocess.PIPE,
            text=True,
        )
        try:
            assert process.stdout is not None
            yield {**json.loads(process.stdout.readline()), "first_port": first_port}
        finally:
            # Ctrl-C in that terminal reaches make and all that it runs.
            os.killpg(process.pid, signal.SIGINT)
            process.communicate(timeout=60)
        assert not [port for port in range(first_port, first_port + 6) if listens(port)], "Ctrl-C ends it"


def listens(port: int) -> bool:
    with socket.socket() as connection:
        return connection.connect_ex(("127.0.0.1", port)) == 0


@pytest.fixture(scope="module")
def shown(lab: dict[str, Any]) -> Iterator[list[tuple[CodeBlock, str]]]:
    """Run the commands of the second terminal. Yields each block with its output."""
    typed = [block for block in BLOCKS if block.commands and not block.commands[0].startswith("make ")]
    with Workspace() as workspace:
        script = f"set -euo pipefail\nln -s {CHECKOUT}/.cache .cache\n" + f"echo '{END}'\n".join(
            translated(block.text, lab["first_port"]) for block in typed
        )
        ran = subprocess.run(
            ["bash"],
            input=script,
            cwd=workspace.home,
            env={**os.environ, **workspace.environment()},
            capture_output=True,
            text=True,
            check=False,
        )
        assert ran.returncode == 0, ran.stdout[-4000:] + ran.stderr[-4000:]
        assert list(Path(workspace.home, "reports").glob("mymaster-*.html"))
        yield list(zip(typed, ran.stdout.split(f"{END}\n"), strict=True))


def port_of(server: dict[str, Any]) -> int:
    return int(server["address"].rpartition(":")[2])


def test_make_lab_starts_servers_shown_in_tutorial(lab: dict[str, Any]) -> None:
    (text,) = (block.text for block in BLOCKS if block.language == "text" and "Ctrl-C" in block.text)
    shown = re.findall(r"^ +(?:mymaster +)?(master|replica|sentinel) +127\.0\.0\.1:(\d+)$", text, re.MULTILINE)
    nodes = [(node["role"].replace("slave", "replica"), port_of(node)) for node in lab["masters"]["mymaster"]]
    real = [*nodes, *(("sentinel", port_of(sentinel)) for sentinel in lab["sentinels"])]
    assert [(role, int(port) - FIRST_PORT + lab["first_port"]) for role, port in shown] == real


def test_tutorial_commands_return_documented_results(lab: dict[str, Any], shown: list[tuple[CodeBlock, str]]) -> None:
    first = {"host": "127.0.0.1", "port": lab["first_port"]}
    _exports, status, rehearsed, moved, back, again = (output for _block, output in shown)
    assert f"127.0.0.1:{lab['first_port'] + 2}" in status
    (plan,) = read_results(rehearsed)
    assert plan["outcome"] == "planned"
    assert "with the strategy fenced; writes would pause for about" in plan["msg"]
    (result,) = read_results(moved)
    assert (result["outcome"], result["lossless"], result["old_master"]) == ("switched", True, first)
    assert "mymaster was moved from" in back
    (unchanged,) = read_results(again)
    assert (unchanged["outcome"], unchanged["changed"]) == ("unchanged", False)


def test_result_fields_named_in_tutorial_exist(shown: list[tuple[CodeBlock, str]]) -> None:
    (result,) = read_results(shown[3][1])
    fields = re.findall(r"^\| `(\w+)` \|", (CHECKOUT / PAGE).read_text(), re.MULTILINE)
    assert len(fields) > 3
    assert set(fields) <= set(result)
