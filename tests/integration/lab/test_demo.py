# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The demonstration shows what it promises, says so by its exit code, and leaves nothing behind."""

from __future__ import annotations

import os
import re
import subprocess
import sys
import time
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from lab.clients.recorder import Recording
from lab.demo import WIDTH, find_problems
from lab.machine_load import slowdown_factor
from lab.runners.make import REAL, checkout_for_make, environment_of_make
from lab.servers.deployment import TEMPORARY_VARIABLES

TOLD = "tells S1"
"""The timeline has these words if the module itself told a Sentinel of the new master."""
FLAWLESS = Recording(
    client="redis-py",
    began_s=0.0,
    duration_s=20.0,
    timed_out=False,
    writes_acknowledged=20_000,
    writes_lost=0,
    writes_per_s=1000.0,
    longest_gap_s=0.3,
    longest_gap_began_s=10.0,
    longest_gap_began_after_s=10.0,
    longest_gap_of_a_writer_s=0.3,
    refused=60,
    refused_of_a_writer=15,
    refused_by_code={"READONLY": 60},
    not_sent=0,
    unknown=0,
    unknown_but_present=0,
    denied_but_present=0,
    writer_cpu_s=1.0,
    resynchronizations=None,
)


def figures(output: str, label: str) -> tuple[str, str]:
    """The two figures of a row of the table."""
    row = next(line for line in output.splitlines() if line.strip().startswith(label))
    left, right = re.findall(r"[\d.,]+(?= m?s\b|\s|$)", row.replace(label, ""))
    return left, right


def command_lines_with(text: str) -> list[str]:
    """The command lines of the processes that have a text there or, as a forked module, only in their environment."""
    lines = []
    for path in Path("/proc").glob("[0-9]*/cmdline"):
        try:
            line, environment = path.read_bytes(), path.with_name("environ").read_bytes()
        except OSError:
            # The process has ended meanwhile, or is another user's.
            continue
        if text.encode() in line + environment:
            lines.append(line.replace(b"\0", b" ").decode(errors="replace"))
    return lines


@pytest.fixture(scope="module")
def temporary(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return tmp_path_factory.mktemp("demo")


@pytest.fixture(scope="module")
def shown(temporary: Path, tmp_path_factory: pytest.TempPathFactory) -> subprocess.CompletedProcess[str]:
    """The output of a demonstration."""
    return subprocess.run(
        ["make", "demo"],
        cwd=checkout_for_make(tmp_path_factory.mktemp("checkout"), REAL),
        env=environment_of_make(**dict.fromkeys(TEMPORARY_VARIABLES, str(temporary))),
        capture_output=True,
        text=True,
        timeout=800,
        check=False,
    )


def test_demo_loses_writes_with_plain_failover_and_none_with_switchover(
    shown: subprocess.CompletedProcess[str],
) -> None:
    assert (shown.returncode, shown.stderr) == (0, ""), shown.stdout
    plain, fenced = figures(shown.stdout, "of these lost")
    assert int(plain.replace(",", "")) > 1000
    assert fenced == "0"
    assert "redis_ha.sentinel.failover lost none" in shown.stdout


@pytest.mark.timed
def test_demo_shows_long_write_gap_for_plain_failover_and_short_for_switchover(
    shown: subprocess.CompletedProcess[str],
) -> None:
    plain, fenced = figures(shown.stdout, "longest gap without a lasting write")
    assert float(plain.replace(",", "")) > 5000
    assert float(fenced.replace(",", "")) < 400 * slowdown_factor()
    assert figures(shown.stdout, "outcome unknown to the application")[1] == "0"
    assert figures(shown.stdout, "full resynchronizations")[1] == "0"


@pytest.mark.timed
def test_demo_timeline_lists_switchover_steps_in_order(shown: subprocess.CompletedProcess[str]) -> None:
    steps = ["acknowledges no more writes", "is a replica now", "SENTINEL FAILOVER, to", TOLD, "is a master"]
    timeline = shown.stdout[shown.stdout.index("What our run did") :]
    places = [timeline.find(step) for step in steps]
    assert -1 not in places
    assert places == sorted(places)
    stopped = [line for line in timeline.splitlines() if line.startswith(" | ")]
    # On a busy machine the last acknowledgement reaches its writer late. Then the line of the fence stands before the marked lines.
    assert timeline.find("acknowledges no more writes") < timeline.index(stopped[0]) + len(stopped[0])
    assert "the first write that lasts" in stopped[-2]
    assert int(re.findall(r"(\d+) ms$", stopped[-1])[0]) < 400 * slowdown_factor()


def test_demo_output_fits_terminal_width_without_escape_codes(shown: subprocess.CompletedProcess[str]) -> None:
    assert max(len(line) for line in shown.stdout.splitlines()) <= WIDTH
    assert "\033" not in shown.stdout


@pytest.mark.usefixtures("shown")
def test_demo_leaves_no_files_or_processes(temporary: Path) -> None:
    assert list(temporary.iterdir()) == []
    assert command_lines_with(str(temporary)) == []


def test_demo_interrupted_during_ansible_run_leaves_no_files_or_processes(tmp_path: Path) -> None:
    process = subprocess.Popen(
        [sys.executable, "-m", "lab.demo"],
        env=os.environ
        | {"PYTHONPATH": str(Path(__file__).resolve().parents[2]), **dict.fromkeys(TEMPORARY_VARIABLES, str(tmp_path))},
        stdout=subprocess.PIPE,
        text=True,
    )
    with process:
        assert process.stdout is not None
        shown = next((line for line in process.stdout if "It queries the servers" in line), None)
        deadline = time.monotonic() + 120
        # Ansible, its worker, and the module.
        while len(command_lines_with(f"{tmp_path}/redis-ha-ansible-")) < 3 and time.monotonic() < deadline:
            time.sleep(0.01)
        process.terminate()
    assert shown is not None
    assert process.returncode == 130
    assert list(tmp_path.iterdir()) == []
    assert command_lines_with(str(tmp_path)) == []


def test_demo_reports_unknown_server_version_without_traceback() -> None:
    done = subprocess.run(
        [sys.executable, "-m", "lab.demo", "--server", "redis-1.0"],
        env=os.environ | {"PYTHONPATH": str(Path(__file__).resolve().parents[2])},
        capture_output=True,
        text=True,
        timeout=800,
        check=False,
    )
    assert done.returncode == 1
    assert "redis-1.0" in done.stderr
    assert "Traceback" not in done.stderr


@pytest.mark.parametrize(
    ("result", "flaw", "trouble"),
    [
        ({"failed": True, "msg": "Refused."}, {}, "the module failed: Refused."),
        ({}, {"writes_lost": 1234}, "1,234 acknowledged writes were lost"),
        ({}, {"timed_out": True}, "the writers ended before the run did"),
        ({}, {"denied_but_present": 1}, "writes that were refused are there, so the count cannot be trusted"),
    ],
)
def test_demo_reports_module_failure_lost_writes_or_unreliable_measurement(
    result: dict[str, Any], flaw: dict[str, Any], trouble: str
) -> None:
    assert find_problems({}, FLAWLESS) == []
    assert find_problems(result, replace(FLAWLESS, **flaw)) == [trouble]
