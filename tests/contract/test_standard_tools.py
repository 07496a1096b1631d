# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The standard tools work in a fresh clone, without make and without the variables that it exports."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from lab.checkout import CHECKOUT, copy_tracked, tracked_files

pytestmark = pytest.mark.tooling


@pytest.fixture
def clone(tmp_path: Path) -> Path:
    folder = tmp_path / "any-name"
    copy_tracked(folder)
    return folder


def run(clone: Path, command: str) -> tuple[int, str]:
    """Run a command as a new contributor who has no Docker engine. Return its exit code and its output."""
    environment = {
        "PATH": os.pathsep.join([str(Path(sys.executable).parent), os.environ["PATH"]]),
        "HOME": str(clone.parent),
        "LC_ALL": "C.UTF-8",
        "NO_COLOR": "1",
        "DOCKER_HOST": "unix://missing.sock",
    }
    done = subprocess.run(
        command.split(),
        cwd=clone,
        env=environment,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    return done.returncode, done.stdout + done.stderr


@pytest.mark.parametrize(
    "command",
    [
        "pytest tests/unit/plugins/filter/test_lines.py",
        "mypy",
        "ansible-lint awx/setup.yml molecule/default/converge.yml",
    ],
)
def test_pytest_mypy_and_ansible_lint_pass_in_fresh_clone(clone: Path, command: str) -> None:
    code, output = run(clone, command)
    assert code == 0, output


@pytest.mark.parametrize(
    ("command", "advice"),
    [("molecule test", "Install and start Docker"), ("molecule test -s tls", 'make molecule ARGS="test -s tls"')],
)
def test_molecule_without_prerequisites_fails_with_setup_advice(clone: Path, command: str, advice: str) -> None:
    code, output = run(clone, command)
    assert code != 0
    assert advice in " ".join(output.split()), output
    assert output.count("fatal:") == 1, output


def test_ansible_lint_has_a_mock_for_each_module_of_another_collection() -> None:
    """`make linters` has the real collections, so it would not notice a missing mock."""
    task = re.compile(r"^[ -]+(?!ansible\.(?:builtin|legacy)\.|redis_ha\.)([a-z_]+\.[a-z_]+\.\w+):", re.MULTILINE)
    files = tracked_files(CHECKOUT, "awx/*.yml", "examples/*.yml", "molecule/*.yml")
    used = {name for file in files for name in task.findall(file.read_text())}
    assert used == set(yaml.safe_load((CHECKOUT / ".ansible-lint").read_text())["mock_modules"])


def test_packaged_awx_setup_passes_ansible_lint_without_awx_collection(clone: Path) -> None:
    """Galaxy lints the archive, and has no other collection at hand."""
    unpacked = clone.parent / "ansible_collections/redis_ha/sentinel"
    assert run(clone, "ansible-galaxy collection build")[0] == 0
    (archive,) = clone.glob("*.tar.gz")
    unpacked.mkdir(parents=True)
    assert run(unpacked, f"tar -xf {archive}")[0] == 0
    code, output = run(unpacked, "ansible-lint --offline --profile production awx/setup.yml")
    assert code == 0, output
