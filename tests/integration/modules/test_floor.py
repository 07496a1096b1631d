# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A real failover with the oldest Python that a managed host may have, and the oldest redis-py."""

from __future__ import annotations

import os
import subprocess

import pytest

from lab import Deployment
from lab.checkout import CHECKOUT
from lab.runners.interpreters import FLOOR, interpreter, make_environment
from lab.runners.modules import RunningModule
from lab.servers.binaries import install_lock

REDIS_PY = "3.5.3"
# The last ansible-core that runs on this Python. It stands in for the part of ansible-core that a managed host gets with a module.
ANSIBLE_CORE = "ansible-core==2.15.*"
FOLDER = CHECKOUT / ".cache" / f"floor-{FLOOR}-redis-{REDIS_PY}"
LOG = CHECKOUT / ".cache" / "floor.log"


@pytest.fixture(scope="module")
def floor_python() -> str:
    """The Python of a private environment with the oldest redis-py."""
    with install_lock("floor"):
        make_environment((f"redis=={REDIS_PY}", ANSIBLE_CORE), FOLDER, interpreter(FLOOR, LOG), LOG)
    return str(FOLDER / "bin/python")


@pytest.mark.timeout(600)
@pytest.mark.ci
def test_switchover_is_lossless_on_oldest_supported_python_and_redis_py(floor_python: str) -> None:
    with Deployment(replicas=2, sentinels=3) as deployment:
        old = deployment.master()
        environment = {"LC_ALL": "C.UTF-8", "PATH": os.environ["PATH"]}
        with RunningModule(
            "failover",
            python=floor_python,
            environment=environment,
            sentinels=deployment.sentinel_addresses,
            master_name="mymaster",
        ) as running:
            result = running.result()
        assert (result["outcome"], result["error"], result["lossless"]) == ("switched", None, True), str(result)
        assert result["old_master"] == {"host": old.host, "port": old.port}
        new = deployment.master()
        assert result["new_master"] == {"host": new.host, "port": new.port}
        assert {row["resync"] for row in result["replicas"]} == {"partial"}
        deployment.wait_ready()


@pytest.mark.ci
def test_minimum_version_environment_has_oldest_supported_python_and_redis_py(floor_python: str) -> None:
    code = "import sys, redis; print('%d.%d' % sys.version_info[:2], redis.__version__)"
    outcome = subprocess.run([floor_python, "-c", code], capture_output=True, text=True, check=True)
    assert outcome.stdout.split() == [FLOOR, REDIS_PY]
