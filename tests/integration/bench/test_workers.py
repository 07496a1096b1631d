# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Real workers of Celery and RQ, at their defaults, while the master moves."""

from __future__ import annotations

import shlex
import socket
import sys
import time
from contextlib import ExitStack
from pathlib import Path

import pytest
import yaml

from lab import Deployment
from lab.clients.application import Application
from lab.clients.libraries import find_library
from lab.clients.runtimes import ensure_runtime_installed
from lab.runners.manual_pages import code_blocks
from lab.runners.modules import run_module
from lab.runners.playbooks import Workspace
from lab.servers.binaries import specs_to_test

_PATIENCE_S = 60
_DOWN_AFTER_MS = 30_000
"""So long that a busy machine adds no fault of its own."""
_WAIT_FOR_A_BACKLOG = """
import sys, time, redis
master, deadline_s = redis.Redis("127.0.0.1", int(sys.argv[1])), time.monotonic() + 120
while master.llen(sys.argv[2]) < 20:
    assert time.monotonic() < deadline_s, "the worker still takes jobs"
    time.sleep(0.1)
"""


def waiting(deployment: Deployment) -> int:
    return int(deployment.master().command("INFO", "clients")["blocked_clients"])


@pytest.mark.parametrize("server", specs_to_test("redis-6.0", "redis-7.0", "valkey-9.1"))
def test_idle_celery_and_rq_workers_survive_switchover_and_run_next_job(server: str) -> None:
    with Deployment(server, down_after_ms=_DOWN_AFTER_MS) as deployment, ExitStack() as stack:
        # Celery pops anew each second, and at its defaults it exits if a fence by settings refuses that pop. docs/reference/clients.md has the setting.
        by_settings = deployment.server.version < (6, 2, 6)
        names = ("celery-5.5/channel-retry" if by_settings else "celery-5.5", "rq-2.6")
        applications = [stack.enter_context(Application(find_library(name), deployment, ["idle"])) for name in names]
        for application in applications:
            application.wait_until_all_is_read(_PATIENCE_S)
        deployment.wait_ready()
        deployment.wait_for(lambda: waiting(deployment) == len(names), _PATIENCE_S, "the workers to wait for jobs")

        began_s = time.time()
        result = run_module("failover", sentinels=deployment.sentinel_addresses, master_name="mymaster")

        assert result["outcome"] == "switched", result["msg"]
        for application in applications:
            troubles = application.troubles(time.time(), _PATIENCE_S)
            assert not troubles, f"{application.library.name}: {troubles['idle'].kind}\n{troubles['idle'].said}"
            (jobs,) = application.tallies([began_s], _PATIENCE_S)["idle"]
            assert jobs.acknowledged
            assert (jobs.lost, jobs.doubled) == (0, 0), application.library.name


def hook(name: str, folder: Path) -> str:
    """Write a task file of docs/reference/clients.md as it stands there, and return its path."""
    (block,) = (
        it for it in code_blocks() if it.page == "docs/reference/clients.md" and it.text.startswith(f"# {name},")
    )
    (folder / name).write_text(block.text)
    return str(folder / name)


def celery_command(application: Application, folder: Path) -> Path:
    """Make a command `celery` that finds this application, and return its folder."""
    own = [f"{key}={value}" for key, value in application.environment.items() if key.startswith(("LAB_", "PYTHON"))]
    python = ensure_runtime_installed(application.library.runtime).application[0]
    (folder / "celery").write_text(f'#!/bin/sh\nexec {shlex.join(["env", *own, python, "-m", "celery"])} "$@"\n')
    (folder / "celery").chmod(0o755)
    return folder


@pytest.mark.parametrize("name", ["celery", "celery-5.5"])
def test_documented_hooks_pause_and_resume_celery_around_switchover(
    name: str, workspace: Workspace, tmp_path: Path
) -> None:
    library = find_library(name)
    with Deployment(down_after_ms=_DOWN_AFTER_MS) as deployment, Application(library, deployment, ["light"]) as celery:
        old_master, queue = deployment.master(), celery.works[0].queue
        # The queue fills up only if the worker has paused.
        argv = [sys.executable, "-c", _WAIT_FOR_A_BACKLOG, str(old_master.port), queue]
        before = [
            {"ansible.builtin.import_tasks": hook("pause.yml", tmp_path)},
            {"ansible.builtin.command": {"argv": argv}},
        ]
        (tmp_path / "before.yml").write_text(yaml.safe_dump(before))
        variables = {
            "sentinels": deployment.sentinel_addresses,
            "master_name": "mymaster",
            "failover_before_tasks": str(tmp_path / "before.yml"),
            "failover_after_tasks": hook("resume.yml", tmp_path),
            "celery_app": "celery_app",
            "celery_queue": queue,
            "celery_workers": [f"celery@{socket.gethostname()}"],
        }
        path = f"{celery_command(celery, tmp_path)}:{workspace.environment(None)['PATH']}"

        began_s = time.time()
        celery.go()
        run = workspace.run("failover.yml", variables, environment={"PATH": path})

        assert run.succeeded, run.stdout
        assert deployment.master() is not old_master
        assert not celery.troubles(time.time(), _PATIENCE_S)
        (jobs,) = celery.tallies([began_s], _PATIENCE_S)["light"]
        assert jobs.acknowledged
        assert jobs.lost == 0
