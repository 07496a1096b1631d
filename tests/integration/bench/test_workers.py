# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Real workers of Celery and RQ, at their defaults, wait for jobs while the master moves."""

from __future__ import annotations

import time
from contextlib import ExitStack

import pytest

from lab import Deployment
from lab.clients.application import Application
from lab.clients.libraries import find
from lab.modules import run_module
from lab.servers import specs_to_test

WORKERS = ("celery-5.5", "rq-2.6")
_PATIENCE_S = 60
_DOWN_AFTER_MS = 30_000
"""So long that a busy machine adds no fault of its own."""


def waiting(deployment: Deployment) -> int:
    return int(deployment.master().command("INFO", "clients")["blocked_clients"])


@pytest.mark.parametrize(
    "server",
    [
        pytest.param(spec, marks=[pytest.mark.exhaustive] * (spec == "valkey-9.1"))
        for spec in specs_to_test("redis-6.0", "redis-7.0", "valkey-9.1")
    ],
)
def test_idle_workers_do_not_exit_and_run_a_job_afterwards(server: str) -> None:
    with Deployment(server, down_after_ms=_DOWN_AFTER_MS) as deployment, ExitStack() as stack:
        applications = [stack.enter_context(Application(find(name), deployment, ["idle"])) for name in WORKERS]
        for application in applications:
            application.wait_until_all_is_read(_PATIENCE_S)
        deployment.wait_ready()
        deployment.wait_for(lambda: waiting(deployment) == len(WORKERS), _PATIENCE_S, "the workers to wait for jobs")

        began_s = time.time()
        result = run_module("failover", sentinels=deployment.sentinel_addresses, master_name="mymaster")

        assert result["outcome"] == "switched", result["msg"]
        for application in applications:
            troubles = application.troubles(time.time(), _PATIENCE_S)
            assert not troubles, f"{application.library.name}: {troubles['idle'].kind}\n{troubles['idle'].said}"
            (jobs,) = application.tallies([began_s], _PATIENCE_S)["idle"]
            assert jobs.acknowledged
            assert (jobs.lost, jobs.doubled) == (0, 0), application.library.name
