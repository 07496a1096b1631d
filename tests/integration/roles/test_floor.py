# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The playbook of the archive moves a real master with the oldest supported ansible-core and redis-py, and no other package."""

from __future__ import annotations

import fcntl
import json
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml

from lab import Deployment
from lab.checkout import CHECKOUT
from lab.releases.plays import OPTIONS, RESULTS, show_variables_task
from lab.runners.interpreters import interpreter, make_environment
from lab.sites.user_plays import role_task

CACHE = CHECKOUT / ".cache" / "floor-playbook"
PYTHONS = ("3.10", "3.11")
"""The Pythons that can run the oldest ansible-core and import the oldest redis-py."""


def oldest_promised() -> tuple[str, str]:
    """The oldest supported ansible-core and redis-py, as requirements for pip."""
    core = yaml.safe_load((CHECKOUT / "meta/runtime.yml").read_text())["requires_ansible"]
    lines = (CHECKOUT / "meta/ee-requirements.txt").read_text().splitlines()
    (redis_py,) = (line for line in lines if line and not line.startswith("#"))
    return f"ansible-core{core}".replace(">=", "=="), redis_py.replace(">=", "==")


@pytest.fixture(scope="module")
def programs() -> Path:
    """The folder with the programs of an environment that holds only these two packages."""
    CACHE.mkdir(exist_ok=True)
    in_use, log = f"{sys.version_info.major}.{sys.version_info.minor}", CACHE / "log"
    with (CACHE / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        python = Path(sys.executable) if in_use in PYTHONS else interpreter(PYTHONS[-1], log)
        make_environment(oldest_promised(), CACHE / "environment", python, log)
    return CACHE / "environment" / "bin"


def run(words: list[str | Path], programs: Path, folder: Path) -> str:
    """Run a program of this environment, which knows nothing of the checkout, and return its output."""
    environment = {
        "PATH": f"{programs}:/usr/bin:/bin",
        "LC_ALL": "C.UTF-8",
        "HOME": str(folder),
        "ANSIBLE_COLLECTIONS_PATH": str(folder / "installed"),
        "ANSIBLE_SHOW_CUSTOM_STATS": "true",
    }
    program, *more = map(str, words)
    done = subprocess.run(
        [str(programs / program), *more],
        cwd=folder,
        env=environment,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=800,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def link_checkout(folder: Path) -> None:
    """Put the checkout where ``run`` looks for the collection."""
    namespace = folder / "installed/ansible_collections/redis_ha"
    namespace.mkdir(parents=True)
    (namespace / "sentinel").symlink_to(CHECKOUT)


def handed_on(shown: str) -> dict[str, Any]:
    found = re.search(r"^\tRUN: (.*)$", shown, re.MULTILINE)
    assert found, shown
    summary: dict[str, Any] = json.loads(found[1])["redis_ha_failover"]
    return summary


@pytest.mark.timeout(1200)
@pytest.mark.ci
def test_built_collection_switches_over_on_oldest_supported_ansible_and_redis_py(
    programs: Path, tmp_path: Path
) -> None:
    run(["ansible-galaxy", "collection", "build", CHECKOUT], programs, tmp_path)
    (archive,) = tmp_path.glob("*.tar.gz")
    run(["ansible-galaxy", "collection", "install", archive, "--offline", "-p", "installed"], programs, tmp_path)
    with Deployment(replicas=2, sentinels=3) as deployment:
        old = deployment.master()
        answers = f"master_name=mymaster sentinels={deployment.sentinel_addresses[0]}"
        shown = run(["ansible-playbook", "redis_ha.sentinel.failover", "-e", answers], programs, tmp_path)
        new = deployment.master()
        assert new is not old
    told = handed_on(shown)
    assert (told["outcome"], told["error"], told["lossless"]) == ("switched", None, True), shown
    assert (told["old_master"], told["new_master"]) == (old.address, new.address)
    for report in told["report_files"].values():
        assert new.address in (tmp_path / report).read_text()


@pytest.mark.timeout(1200)
@pytest.mark.ci
def test_result_variables_stay_undefined_before_roles_run_on_oldest_ansible(programs: Path, tmp_path: Path) -> None:
    """An import gives the play a role's variables at once. The oldest ansible-core evaluates them differently."""
    link_checkout(tmp_path)
    imports = [role_task(name, when=False) for name in (*OPTIONS, "rolling", "fleet", "report")]
    play = {"hosts": "localhost", "gather_facts": False, "tasks": [show_variables_task(), *imports]}
    (tmp_path / "site.yml").write_text(json.dumps([play]))
    shown = run(["ansible-playbook", "site.yml"], programs, tmp_path)
    assert [name for name in RESULTS if f" {name}=undefined" not in shown] == [], shown


@pytest.mark.timeout(1200)
@pytest.mark.ci
def test_rolling_maintenance_runs_hooks_with_imports_on_oldest_ansible(programs: Path, tmp_path: Path) -> None:
    """For an import, the oldest ansible-core evaluates the includes above it again, without the host's variables."""
    link_checkout(tmp_path)
    (tmp_path / "part.yml").write_text("- name: Own task\n  debug:\n")
    (tmp_path / "hook.yml").write_text("- import_tasks: part.yml\n")
    given = {"rolling_maintenance_tasks": "restart", "rolling_services": [], "rolling_after_tasks": "hook.yml"}
    given |= {"rolling_hosts": "127.0.0.3", "rolling_state_file": "state", "ansible_become": False}
    hosts = ("127.0.0.2", "127.0.0.3", "127.0.0.4")
    with Deployment(host=hosts, down_after_ms=20_000) as deployment:
        given["sentinels"] = deployment.sentinel_addresses
        words = ["-i", ",".join(hosts), "-c", "local", "-e", json.dumps(given)]
        shown = run(["ansible-playbook", "redis_ha.sentinel.rolling_maintenance", *words], programs, tmp_path)
    assert ("Own task" in shown, "Every host is done: 127.0.0.3." in shown) == (True, True), shown


@pytest.mark.ci
def test_minimum_version_environment_has_only_oldest_ansible_core_and_redis_py(programs: Path) -> None:
    """The environment also holds the packages that ansible-core itself needs."""
    code = (
        "import importlib.metadata as it; print(*sorted(d.name.lower() + '==' + d.version for d in it.distributions()))"
    )
    there = set(
        subprocess.run([programs / "python", "-c", code], capture_output=True, text=True, check=True).stdout.split()
    )
    names = {name.partition("==")[0] for name in there}
    needed = {"cffi", "cryptography", "jinja2", "markupsafe", "packaging", "pycparser", "pyyaml", "resolvelib"}
    assert set(oldest_promised()) <= there
    assert names - needed == {"ansible-core", "redis"}
