# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The inventory plugin on real servers: hosts, groups, variables, the cache, and servers that do not answer."""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import pytest

from lab import Deployment, LabError
from lab.runners.inventories import InventoryListing, list_inventory, load_inventory_in_playbook, write_inventory_source
from lab.runners.playbooks import Workspace

# A password may look like a template. It is none.
PASSWORD, SENTINEL_PASSWORD = "a-very-secret-word", "another-{{secret}}-{%word"
CREDENTIALS = {"REDIS_PASSWORD": PASSWORD, "REDIS_SENTINEL_PASSWORD": SENTINEL_PASSWORD}
HOSTS = ("127.0.0.1", "127.0.0.2", "127.0.0.3")


@pytest.fixture(scope="module")
def shared() -> Iterator[Deployment]:
    """Two masters with one replica each on the first two hosts, three Sentinels, and passwords for both."""
    with Deployment(
        masters=("alpha", "beta"),
        replicas=1,
        sentinels=3,
        down_after_ms=2000,
        host=HOSTS,
        node_config=[f"requirepass {PASSWORD}", f"masterauth {PASSWORD}"],
        sentinel_config=[f"requirepass {SENTINEL_PASSWORD}"],
        sentinel_master_config=[f"sentinel auth-pass {{name}} {PASSWORD}"],
        node_auth=(None, PASSWORD),
        sentinel_auth=(None, SENTINEL_PASSWORD),
    ) as deployment:
        yield deployment


def listing(workspace: Workspace, folder: Path, options: dict[str, Any], **environment: str) -> InventoryListing:
    found = list_inventory(workspace, write_inventory_source(folder, options), {**CREDENTIALS, **environment})
    for secret in (PASSWORD, SENTINEL_PASSWORD):
        assert secret not in json.dumps(found.variables) + found.warnings
    assert "DEPRECATION" not in found.warnings
    return found


@pytest.mark.smoke
def test_inventory_lists_hosts_role_groups_and_server_variables(
    shared: Deployment, workspace: Workspace, tmp_path: Path
) -> None:
    found = listing(workspace, tmp_path, {"sentinels": shared.sentinel_addresses[:1]})
    assert found.variables.keys() == set(HOSTS)
    for name in ("alpha", "beta"):
        assert found.groups[f"redis_master_of_{name}"] == {shared.master(name).host}
        assert found.groups[f"redis_replicas_of_{name}"] == {node.host for node in shared.replicas(name)}
        assert found.groups[f"redis_sentinels_of_{name}"] == set(HOSTS)
        assert found.groups[f"redis_{name}"] == set(HOSTS)
    assert found.groups["redis_masters"] == {shared.master(name).host for name in ("alpha", "beta")}
    assert found.groups["redis_replicas"] == {node.host for name in ("alpha", "beta") for node in shared.replicas(name)}
    assert found.groups["redis_sentinels"] == set(HOSTS)
    servers = {server["address"]: server for host in found.variables.values() for server in host["redis_ha_servers"]}
    assert servers.keys() == {process.address for process in shared.processes}
    for name in ("alpha", "beta"):
        master, (replica,) = servers[shared.master(name).address], shared.replicas(name)
        assert (master["role"], master["role_reported"], master["master_names"]) == ("master", "master", [name])
        row = servers[replica.address]
        assert (row["role"], row["role_reported"], row["link_up"], row["error"]) == ("replica", "replica", True, None)
        assert isinstance(row["lag_bytes"], int)
        assert row["version"] == ".".join(map(str, shared.server.version))
    for sentinel in shared.sentinels:
        row = servers[sentinel.address]
        assert (row["role"], row["master_names"], row["port"]) == ("sentinel", ["alpha", "beta"], sentinel.port)
    assert found.warnings == ""


def test_one_host_per_server_mode_supports_compose_groups_and_keyed_groups(
    shared: Deployment, workspace: Workspace, tmp_path: Path
) -> None:
    options = {
        "sentinels": shared.sentinel_addresses,
        "host_for": "server",
        "master_names": ["alpha"],
        "strict": True,
        "compose": {"ansible_port": "22", "url": "'redis://' ~ redis_ha_endpoint"},
        "groups": {
            "sure": "redis_ha_role == 'replica' and redis_ha_lag_bytes is not none and redis_ha_lag_bytes < 1000000"
        },
        "keyed_groups": [{"key": "redis_ha_version", "prefix": "version"}],
    }
    found = listing(workspace, tmp_path, options)
    nodes = {f"{node.host}_{node.port}": node for node in shared.nodes("alpha")}
    sentinels = {f"{sentinel.host}_{sentinel.port}" for sentinel in shared.sentinels}
    assert found.variables.keys() == nodes.keys() | sentinels
    for name, node in nodes.items():
        own = found.variables[name]
        assert (own["ansible_host"], own["redis_ha_port"], own["url"]) == (
            node.host,
            node.port,
            f"redis://{node.address}",
        )
    assert found.groups["sure"] == {f"{node.host}_{node.port}" for node in shared.replicas("alpha")}
    (version,) = (name for name in found.groups if name.startswith("version_"))
    assert found.groups[version] == found.variables.keys()


def test_address_map_sets_connection_address_and_ansible_host(
    shared: Deployment, workspace: Workspace, tmp_path: Path
) -> None:
    (replica,), sentinel = shared.replicas("alpha"), shared.sentinels[1]
    options = {
        "sentinels": [f"10.0.0.2:{sentinel.port}"],
        # The second entry is wrong on purpose: nothing listens at its address.
        "address_map": {"10.0.0.2": sentinel.host, replica.address: f"127.0.0.99:{replica.port}"},
        "host_for": "server",
    }
    found = listing(workspace, tmp_path, options)
    assert found.groups["redis_masters"] == {
        f"{node.host}_{node.port}" for node in map(shared.master, ("alpha", "beta"))
    }
    assert f"1 of 4 nodes cannot be queried. {replica.address}: Connection refused" in found.warnings
    assert found.variables[f"{replica.host}_{replica.port}"]["ansible_host"] == "127.0.0.99"
    assert found.variables[f"10.0.0.2_{sentinel.port}"]["ansible_host"] == sentinel.host


def cached(deployment: Deployment, folder: Path) -> dict[str, Any]:
    """The options of a source that keeps what it has found in files."""
    kept = {"cache": True, "cache_plugin": "jsonfile", "cache_connection": str(folder / "cache")}
    return {"sentinels": deployment.sentinel_addresses, **kept}


def test_cached_inventory_is_used_until_cache_is_flushed(
    shared: Deployment, workspace: Workspace, tmp_path: Path
) -> None:
    options = cached(shared, tmp_path)
    first = listing(workspace, tmp_path, options)
    (kept,) = (tmp_path / "cache").iterdir()
    assert PASSWORD not in kept.read_text()
    # The plugin asks no server, so it does not notice that the password is wrong.
    again = listing(workspace, tmp_path, options, REDIS_SENTINEL_PASSWORD="wrong")
    assert (again.variables, again.groups) == (first.variables, first.groups)
    wrong = {**CREDENTIALS, "REDIS_SENTINEL_PASSWORD": "wrong"}
    load_inventory_in_playbook(workspace, tmp_path / "sentinel.yml", wrong)
    with pytest.raises(LabError, match="refuses the login"):
        load_inventory_in_playbook(workspace, tmp_path / "sentinel.yml", wrong, "--flush-cache")


def test_cache_is_bypassed_when_master_names_change(shared: Deployment, workspace: Workspace, tmp_path: Path) -> None:
    options = cached(shared, tmp_path)
    listing(workspace, tmp_path, options)
    with pytest.raises(LabError, match="refuses the login"):
        listing(workspace, tmp_path, {**options, "master_names": ["beta"]}, REDIS_SENTINEL_PASSWORD="wrong")


@pytest.mark.parametrize("nested", [False, True], ids=["beside the deployments", "in a deployment"])
def test_cache_is_bypassed_when_templated_sentinels_value_changes(
    nested: bool, shared: Deployment, workspace: Workspace, tmp_path: Path
) -> None:
    template = {"sentinels": "{{ lookup('ansible.builtin.env', 'WHERE') }}"}
    options = {**cached(shared, tmp_path), **({"deployments": [{"name": "shop", **template}]} if nested else template)}
    first, second = shared.sentinel_addresses[:2]
    listing(workspace, tmp_path, options, WHERE=first)
    # Only an answer from the cache gets by with a wrong password.
    assert listing(workspace, tmp_path, options, WHERE=first, REDIS_SENTINEL_PASSWORD="wrong").variables
    with pytest.raises(LabError, match="refuses the login"):
        listing(workspace, tmp_path, options, WHERE=second, REDIS_SENTINEL_PASSWORD="wrong")


def test_misspelled_option_is_rejected_even_with_sentinels_in_environment(
    shared: Deployment, workspace: Workspace, tmp_path: Path
) -> None:
    options = {"sentinel": shared.sentinel_addresses, "Redis_Password": PASSWORD}
    with pytest.raises(LabError, match=r"no option 'sentinel'; did you mean sentinels\?") as refused:
        listing(workspace, tmp_path, options, REDIS_SENTINELS=shared.sentinel_addresses[0])
    assert "no option 'Redis_Password'; did you mean redis_password?" in str(refused.value)
    assert PASSWORD not in str(refused.value)


@pytest.mark.parametrize(
    ("options", "environment", "said"),
    [
        ({}, {"REDIS_SENTINEL_PASSWORD": "wrong"}, "refuses the login"),
        ({"redis_password": "{{ 'the-secret' | nothing }}"}, {}, "redis_password cannot be evaluated as a template"),
        (
            {"deployments": [{"name": "shop", "sentinel_password": "{% the-secret"}]},
            {},
            "Deployment shop: sentinel_password cannot be evaluated as a template",
        ),
        (
            {"deployments": [{"name": "shop"}], "master_names": ["alpha", "gamma"]},
            {},
            "No Sentinel that answered monitors gamma",
        ),
        ({"deployments": [{"sentinels": ["127.0.0.1:1"]}]}, {}, "needs a name of its own"),
        ({"deployments": [{"name": "shop", "sentinels": ["127.0.0.1:1"]}]}, {}, "Deployment shop: "),
    ],
    ids=[
        "wrong password",
        "a password that is no good template",
        "a password of a deployment that is no good template",
        "a master that no deployment has",
        "no name",
        "one deployment is not there",
    ],
)
def test_unusable_inventory_source_fails_with_reason_and_no_secrets(
    options: dict[str, Any],
    environment: dict[str, str],
    said: str,
    shared: Deployment,
    workspace: Workspace,
    tmp_path: Path,
) -> None:
    with pytest.raises(LabError) as failed:
        listing(workspace, tmp_path, {"sentinels": shared.sentinel_addresses, **options}, **environment)
    assert said in str(failed.value)
    assert "Traceback" not in str(failed.value)
    assert SENTINEL_PASSWORD not in str(failed.value)
    assert "the-secret" not in str(failed.value)


SECRETS = {f"site{number}": f"the-{number}-secret-word" for number in range(1, 6)}


@pytest.fixture(scope="module")
def five() -> Iterator[dict[str, Deployment]]:
    """Five deployments, each with its own password and address. Their masters all have the same name."""
    with ExitStack() as stack:
        yield {
            name: stack.enter_context(
                Deployment(
                    replicas=1,
                    sentinels=1,
                    host=f"127.0.1.{number}",
                    node_config=[f"requirepass {secret}", f"masterauth {secret}"],
                    sentinel_master_config=[f"sentinel auth-pass {{name}} {secret}"],
                    node_auth=(None, secret),
                )
            )
            for number, (name, secret) in enumerate(SECRETS.items(), 1)
        }


def test_five_deployments_with_same_master_name_get_separate_groups(
    five: dict[str, Deployment], workspace: Workspace, tmp_path: Path
) -> None:
    deployments = [
        {
            "name": name,
            "sentinels": deployment.sentinel_addresses,
            "redis_password": f"{{{{ lookup('ansible.builtin.env', 'SECRET_OF_{name}') }}}}",
        }
        for name, deployment in five.items()
    ]
    source = write_inventory_source(tmp_path, {"deployments": deployments, "host_for": "server"}, "fleet.sentinel.yml")
    found = list_inventory(workspace, source, {f"SECRET_OF_{name}": secret for name, secret in SECRETS.items()})
    assert found.warnings == ""
    for name, deployment in five.items():
        master, (replica,) = deployment.master(), deployment.replicas()
        assert found.groups[f"redis_master_of_{name}_mymaster"] == {f"{master.host}_{master.port}"}
        assert found.groups[f"redis_replicas_of_{name}_mymaster"] == {f"{replica.host}_{replica.port}"}
        assert len(found.groups[f"redis_{name}"]) == 3
        assert found.variables[f"{replica.host}_{replica.port}"]["redis_ha_deployments"] == [name]
    assert len(found.groups["redis_masters"]) == len(found.groups["redis_sentinels"]) == 5


@pytest.mark.ci
def test_password_echoed_in_server_error_is_kept_out_of_inventory(workspace: Workspace, tmp_path: Path) -> None:
    with Deployment(replicas=0, sentinels=1, node_config=['rename-command AUTH ""']) as deployment:
        source = write_inventory_source(
            tmp_path, {"sentinels": deployment.sentinel_addresses, "redis_password": "hunter2-x"}
        )
        found = str(list_inventory(workspace, source).variables)
    assert "refuses the login" in found
    assert "hunter2-x" not in found
