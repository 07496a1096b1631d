# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The commands of the Compose example, of the README and of the guide to containers, on real Docker Compose."""

from __future__ import annotations

import json
import re
import shutil
from collections.abc import Iterator

import pytest

from lab.checkout import CHECKOUT
from lab.containers.compose import NODES, ComposeHost, compose_host
from lab.runners.manual_pages import code_blocks, matches_documented_output
from lab.runners.playbooks import Workspace
from lab.sites.custom_deployment import CustomDeployment, printed_failback_command
from lab.sites.public_setups import SETUPS

# In a fresh checkout, the first test also builds the image.
pytestmark = pytest.mark.timeout(1800)
GUIDE = "docs/guides/containers.md"
DOWN = "docker compose down --volumes"


@pytest.fixture(scope="module")
def engine(workspace: Workspace) -> Iterator[ComposeHost]:
    with compose_host(workspace) as host:
        # A killed run may have left volumes in which another node is the master.
        host.type(DOWN)
        yield host


@pytest.fixture
def host(engine: ComposeHost) -> Iterator[ComposeHost]:
    yield engine
    engine.type(DOWN)
    (engine.folder / "compose.override.yml").unlink(missing_ok=True)


def commands_of(page: str) -> list[str]:
    return [command for block in code_blocks() if block.page == page for command in block.commands]


def save_files(page: str, host: ComposeHost) -> None:
    """Save each block of a page that begins with a file name, as a reader would."""
    for block in code_blocks():
        if block.page == page and (named := re.match(r"# ([\w.]+\.yml)\b", block.text)):
            (host.folder / named[1]).write_text(block.text)


def test_compose_example_switches_over_and_fails_back_without_loss(host: ComposeHost) -> None:
    readme = (CHECKOUT / "examples/compose/README.md").read_text()
    up, status, switchover, down = "".join(re.findall(r"```sh\n(.*?)```", readme, re.DOTALL)).splitlines()
    host.type(up)
    host.wait_ready()
    assert host.ask(NODES[1], "ROLE").startswith("slave redis-1 6379 connected")
    with host.losing_no_write():
        assert re.search(rf"mymaster +{NODES[0]} +2 of 2 .* 3 of 3 .* ok\n", shown := host.type(status)), shown
        output = host.type(switchover)
        assert host.master() == NODES[1]
        host.type(printed_failback_command(output))
        assert host.master() == NODES[0]
    host.type(down)
    assert not host.type("docker volume ls --quiet --filter label=com.docker.compose.project")


def test_readme_commands_work_on_docker_compose(host: ComposeHost) -> None:
    commands = [it for it in commands_of("README.md") if it.split()[0] in ("ansible", "ansible-playbook")]
    dry_run, play, play_again, status, switchover, ad_hoc = commands
    save_files("README.md", host)
    host.type("docker compose up -d")
    host.wait_ready()
    with host.losing_no_write():
        assert "2 of 2" in host.type(status)
        output = host.type(switchover)
        assert matches_documented_output("README.md", output), output
        host.type(printed_failback_command(output))
        for command, changed, master in ((dry_run, 1, NODES[0]), (play, 1, NODES[1]), (play_again, 0, NODES[1])):
            assert f"changed={changed}" in host.type(command)
            assert host.master() == master
        for command, master in ((ad_hoc.replace(NODES[1], NODES[0]), NODES[0]), (ad_hoc, NODES[1])):
            assert "CHANGED" in host.type(command)
            assert host.master() == master


def test_container_guide_commands_work_on_docker_compose(host: ComposeHost) -> None:
    up, status, switchover, publish, through_ports, _rolling, _in_kubernetes = commands_of(GUIDE)
    host.type(up)
    host.wait_ready()
    with host.losing_no_write():
        assert NODES[0] in host.type(status)
        output = host.type(switchover)
        assert matches_documented_output(GUIDE, output), output
    assert host.ask(NODES[1], "SET kept yes") == "OK"

    save_files(GUIDE, host)
    host.type(publish)
    host.wait_ready()
    assert (host.master(), host.ask(NODES[1], "GET kept")) == (NODES[1], "yes"), "new containers keep roles and data"
    with host.losing_no_write():
        output = host.type(through_ports)
        assert host.master() == NODES[2]
        host.type(printed_failback_command(output))
        assert host.master() == NODES[1]


def test_rolling_restart_of_the_guide_restarts_each_container_of_the_compose_example(host: ComposeHost) -> None:
    def start_times() -> set[str]:
        return set(host.type("docker inspect -f '{{.State.StartedAt}}' $(docker compose ps -q)").split())

    (rolling,) = (it for it in commands_of(GUIDE) if "rolling_maintenance" in it)
    save_files(GUIDE, host)
    (host.folder / "compose.override.yml").unlink()
    host.type("docker compose up -d")
    host.wait_ready()
    before = start_times()
    with host.losing_no_write():
        assert "Every host is done" in host.type(f"{rolling} -e ansible_become=false")
    assert (len(start_times()), before & start_times()) == (6, set())


def test_recipe_for_a_new_image_recreates_one_pair_of_containers_at_a_time(host: ComposeHost) -> None:
    (rolling,) = (it for it in commands_of(GUIDE) if "rolling_maintenance" in it)
    save_files(GUIDE, host)
    services = {f"{kind}-{it}": {"image": "lab:${REDIS_TAG}"} for kind in ("redis", "sentinel") for it in (1, 2, 3)}
    (host.folder / "compose.override.yml").write_text(json.dumps({"services": services}))
    recipe = (host.folder / "image.yml").read_text().replace("/srv/redis", str(host.folder))
    program = "docker-compose " if shutil.which("docker-compose") else "docker compose "
    (host.folder / "image.yml").write_text(recipe.replace("docker compose ", program))
    host.type(
        "docker tag $REDIS_IMAGE lab:1; docker tag $REDIS_IMAGE lab:2; echo REDIS_TAG=1 >.env; docker compose up -d"
    )
    host.wait_ready()
    with host.losing_no_write():
        output = host.type(f"{rolling.replace('=restart', '=image.yml')} -e redis_tag=2 -e ansible_become=false")
    assert ("6 servers on" in output, "the turn of another host" in output) == (True, False), output
    assert host.type("docker inspect -f '{{.Config.Image}}' $(docker compose ps -q)").split() == ["lab:2"] * 6


def test_container_guide_command_works_with_kubernetes_pod_hostnames(workspace: Workspace) -> None:
    deployment = CustomDeployment(SETUPS["kubernetes-pod-names"])
    deployment.names |= {
        "sentinel-0.sentinel": deployment.names["sentinel-0.test"],
        "redis-1.redis": deployment.names["node-1.test"],
    }
    with deployment, deployment.losing_no_write():
        first, second, _third = deployment.nodes()
        command = commands_of(GUIDE)[-1].replace(":6379", f":{second.port}")
        output = deployment.type(workspace, command.replace(":26379", f":{deployment.sentinels[0].port}"))
        assert deployment.master() is second
        deployment.type(workspace, printed_failback_command(output))
        assert deployment.master() is first
