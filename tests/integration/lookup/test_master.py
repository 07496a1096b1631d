# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The lookup plugin on real Sentinels: the current master, or why there is none."""

from __future__ import annotations

import os
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml

from lab import Deployment, LabError
from lab.runners.modules import PYTHON
from lab.runners.playbooks import Workspace

PASSWORD = "a-very-secret-word"


@pytest.fixture(scope="module")
def shared() -> Iterator[Deployment]:
    """Two masters with one replica each, and three Sentinels that require a password."""
    with Deployment(
        masters=("alpha", "beta"),
        replicas=1,
        sentinels=3,
        down_after_ms=2000,
        sentinel_config=[f"requirepass {PASSWORD}"],
        sentinel_auth=(None, PASSWORD),
    ) as deployment:
        yield deployment


def look_up(workspace: Workspace, deployment: Deployment, words: str, **environment: str) -> object:
    """What `query` returns.

    Args:
        words: The arguments of `query` after the name of the plugin.
        environment: Environment variables that take the place of the usual ones.

    Raises:
        LabError: The lookup failed. The text is Ansible's output.
    """
    inherited = {key: value for key, value in os.environ.items() if not key.startswith(("ANSIBLE_", "REDIS_"))}
    own = {"REDIS_SENTINELS": ",".join(deployment.sentinel_addresses), "REDIS_SENTINEL_PASSWORD": PASSWORD}
    message = "{{ query('redis_ha.sentinel.master', " + words + ") | to_json }}"
    command = [str(Path(PYTHON).parent / "ansible"), "localhost", "-m", "ansible.builtin.debug", "-a"]
    done = subprocess.run(
        [*command, f'msg="{message}"'],
        env={**inherited, **workspace.environment({**own, **environment})},
        check=False,
        capture_output=True,
        text=True,
        timeout=800,
    )
    assert PASSWORD not in done.stdout + done.stderr
    assert "DEPRECATION" not in done.stderr, done.stderr
    if done.returncode:
        raise LabError(" ".join((done.stdout + done.stderr).split()))
    found = re.search(r"SUCCESS => (\{.*\})", done.stdout, re.DOTALL)
    assert found is not None, done.stdout
    value = yaml.safe_load(found[1])["msg"]
    return yaml.safe_load(value) if isinstance(value, str) else value


@pytest.mark.smoke
def test_lookup_returns_master_addresses_in_requested_order(shared: Deployment, workspace: Workspace) -> None:
    beta, alpha = shared.master("beta"), shared.master("alpha")
    assert look_up(workspace, shared, "'beta', 'alpha'") == [beta.address, alpha.address]
    assert look_up(workspace, shared, "'beta', result='parts'") == [{"host": beta.host, "port": beta.port}]


def test_lookup_options_override_environment(shared: Deployment, workspace: Workspace) -> None:
    address = shared.sentinel_addresses[1]
    words = f"'alpha', sentinels=['{address}'], address_map=dict([['{address}', '{address}']]), connect_timeout=1.5"
    assert look_up(workspace, shared, words, REDIS_SENTINELS="127.0.0.1:1") == [shared.master("alpha").address]


@pytest.mark.parametrize(
    ("words", "environment", "said"),
    [
        ("'gamma'", {}, "No reachable Sentinel knows a master called gamma"),
        ("'  '", {}, "Give the name under which Sentinel monitors"),
        ("'alpha'", {"REDIS_SENTINEL_PASSWORD": "wrong"}, "refuses the login"),
    ],
    ids=["unknown", "no name", "wrong password"],
)
def test_lookup_fails_with_reason_on_bad_input_or_connection_error(
    words: str, environment: dict[str, str], said: str, shared: Deployment, workspace: Workspace
) -> None:
    with pytest.raises(LabError) as failed:
        look_up(workspace, shared, words, **environment)
    assert said in str(failed.value)


def test_lookup_falls_back_to_role_variables_without_options_or_environment(
    shared: Deployment, workspace: Workspace
) -> None:
    first, second, _third = shared.sentinels
    variables = {"redis_ha_sentinels": f"watchers:{first.port}", "redis_ha_sentinel_password": PASSWORD}
    inventory = {"watchers": {"hosts": {"watcher": {"ansible_host": first.host}}, "vars": variables}}
    asked = {
        "OWN": "",
        "SAME": f", sentinels='{second.address}', errors='ignore'",
        "OTHER": f", sentinels='{first.address}', errors='ignore'",
    }
    tasks = [
        {
            "debug": {"msg": f"{label} {{{{ lookup('redis_ha.sentinel.master', 'alpha'{words}) or 'nothing' }}}}"},
            "vars": {"redis_ha_sentinels": second.address} if words else {},
        }
        for label, words in asked.items()
    ]
    (workspace.folder / "hosts.yml").write_text(yaml.safe_dump(inventory))
    (workspace.folder / "play.yml").write_text(
        yaml.safe_dump([{"hosts": "all", "gather_facts": False, "tasks": tasks}])
    )
    _status, output = workspace.type("ansible-playbook -i hosts.yml play.yml")
    master = shared.master("alpha").address
    assert dict(re.findall(r'"msg": "(\w+) (.*)"', output)) == {"OWN": master, "SAME": master, "OTHER": "nothing"}, (
        output
    )
