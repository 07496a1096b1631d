# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The commands of docs/guides/awx.md build and push an image, and a job in that image moves a master. Git server and registry are on loopback."""

from __future__ import annotations

import os
import shutil
import subprocess
from collections.abc import Iterator
from http import HTTPStatus
from pathlib import Path
from urllib.parse import urlsplit

import ansible_runner
import pytest
import yaml

from lab import Deployment
from lab.awx.jobs import survey_answers
from lab.checkout import CHECKOUT, copy_tracked, git
from lab.containers.docker_cli import BUILD_TIMEOUT_S, docker
from lab.containers.images import CERTIFICATES, REPOSITORY, Image, build, ensure_base_image, pull_if_missing
from lab.containers.leftovers import RUN_LABEL
from lab.errors import NotAvailableError, may_skip
from lab.runners.manual_pages import documented_command
from lab.runners.playbooks import AWX
from lab.servers.ports import PortReservation
from lab.servers.web_server import Answer, HttpRequest, WebServer

STAND_IN = f"{REPOSITORY}:for-awx"
REGISTRY = Image("registry", "bookworm", "docker-registry")
# The steps of a build must reach the Git server on loopback, and the base image may be a stand-in.
DOCKER = '#!/bin/sh\n[ "$1" != build ] || {{ shift; set -- build --network=host --build-arg EE_BASE_IMAGE={base} "$@"; }}\nexec {docker} "$@"\n'


@pytest.fixture
def base_image(docker_host: str, tmp_path: Path) -> str:
    """The name of the base image, or of a stand-in if no registry has it. With CI=true no stand-in will do."""
    name = yaml.safe_load((AWX / "execution-environment.yml").read_text())["images"]["base_image"]["name"]
    if pull_if_missing(name):
        return str(name)
    missing = NotAvailableError(f"the base image {name}, for which a Debian stood in: open the way to its registry")
    if not may_skip(missing):
        raise missing
    ensure_base_image("trixie")
    context = tmp_path / "base"
    context.mkdir()
    shutil.copy(CERTIFICATES, context)
    shutil.copy(CHECKOUT / "tests/images/for-awx.Dockerfile", context / "Dockerfile")
    docker(
        docker_host,
        "build",
        "--force-rm",
        "--network=host",
        f"--tag={STAND_IN}",
        str(context),
        timeout_s=BUILD_TIMEOUT_S,
    )
    return STAND_IN


@pytest.fixture
def registry(docker_host: str, run_name: str) -> Iterator[str]:
    """The address of a registry of images."""
    build([REGISTRY])
    with PortReservation() as ports:
        address = f"127.0.0.1:{ports.take()}"
        settings = f"{{version: 0.1, storage: {{filesystem: {{rootdirectory: /srv}}}}, http: {{addr: '{address}'}}}}"
        serve = (
            "sh",
            "-c",
            'echo "$0" >/registry.yml && exec timeout 1800 docker-registry serve /registry.yml',
            settings,
        )
        docker(
            docker_host, "run", "--detach", "--network=host", f"--label={RUN_LABEL}={run_name}", REGISTRY.tag, *serve
        )
        yield address


@pytest.fixture
def checkout(tmp_path: Path) -> Iterator[Path]:
    """A checkout after step 1 of the page: it names a Git repository of the collection."""
    folder = tmp_path / "checkout"
    copy_tracked(folder)
    git(folder, "-c", "user.name=Somebody", "-c", "user.email=it@example.org", "commit", "--quiet", "--message", "All")
    requirements = folder / "awx/collections/requirements.yml"
    (asked,) = yaml.safe_load(requirements.read_text())["collections"]
    git(folder, "branch", "-M", asked["version"])
    git(folder, "gc", "--quiet")

    def serve(asked: HttpRequest) -> Answer:
        file = folder / ".git" / urlsplit(asked.path).path.removeprefix("/redis_ha.sentinel.git/")
        return (HTTPStatus.OK, file.read_bytes()) if file.is_file() else (HTTPStatus.NOT_FOUND, b"")

    with WebServer(serve, "text/plain") as server:
        requirements.write_text(requirements.read_text().replace(asked["name"], f"{server.url}/redis_ha.sentinel.git"))
        yield folder


@pytest.fixture
def image(base_image: str, docker_host: str, registry: str, checkout: Path, tmp_path: Path) -> Iterator[str]:
    """The name of the image that the commands of the page have pushed. Only the registry has it."""
    (tmp_path / "docker").write_text(DOCKER.format(docker=shutil.which("docker"), base=base_image))
    (tmp_path / "docker").chmod(0o755)
    environment = {**os.environ, "PATH": f"{tmp_path}:{os.environ['PATH']}"}
    for beginning in ("ansible-builder build", "docker push"):
        command = documented_command(beginning).replace("images.example", registry)
        subprocess.run(["bash", "-c", command], cwd=checkout, env=environment, check=True)
    name = command.split()[-1]
    docker(docker_host, "image", "rm", name)
    yield name
    docker(docker_host, "image", "rm", "--force", name)


@pytest.mark.timeout(1800)
def test_documented_execution_environment_image_runs_switchover_job(image: str, run_name: str, tmp_path: Path) -> None:
    job = tmp_path / "job"
    shutil.copytree(AWX, job / "project")
    with Deployment() as deployment:
        old = deployment.master()
        run = ansible_runner.run(
            private_data_dir=str(job),
            playbook="failover.yml",
            inventory="localhost ansible_connection=local",
            extravars=survey_answers("failover", sentinels=deployment.sentinel_addresses[0], master_name="mymaster"),
            process_isolation=True,
            process_isolation_executable="docker",
            container_image=image,
            container_options=["--network=host", f"--label={RUN_LABEL}={run_name}"],
            envvars={"DOCKER_HOST": os.environ["DOCKER_HOST"]},
        )
        assert run.status == "successful"
        new = deployment.master()
    events = list(run.events)
    (ended,) = (event["event_data"] for event in events if event["event"] == "playbook_on_stats")
    told = ended["artifact_data"]["redis_ha_failover"]
    assert (told["outcome"], told["lossless"]) == ("switched", True)
    assert (told["old_master"], told["new_master"]) == (old.address, new.address)
    assert [event["stdout"] for event in events if "Warning:" in event.get("stdout", "")] == []
