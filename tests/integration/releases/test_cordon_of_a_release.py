# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A cordon that an earlier release has stored in `replica-priority` holds, and is lifted exactly."""

from __future__ import annotations

import json

import pytest

from lab import Deployment
from lab.releases.records import HOSTS, read_recorded_file, releases_with_file
from lab.runners.modules import run_module
from lab.servers.replica_priority import priority


@pytest.mark.parametrize("release", releases_with_file("cordon.json"))
@pytest.mark.ci
def test_cordon_set_by_earlier_release_is_honored_and_can_be_lifted(release: str) -> None:
    stored = json.loads(read_recorded_file(release, "cordon.json"))
    with Deployment(host=HOSTS, replicas=2, sentinels=1, down_after_ms=10_000) as deployment:
        deployment.ask_every_second()
        node = deployment.replicas()[0]
        node.command("CONFIG", "SET", "replica-priority", stored["cordoned"])
        asked = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster"}

        again = run_module("cordon", **asked, hosts=[node.host])
        assert [(it["cordoned"], it["priority"], it["changed"]) for it in again["nodes"]] == [
            (True, stored["before"], False)
        ]
        assert run_module("failover", **asked, target=node.address)["error"] == "target_cordoned"
        assert run_module("cordon", **asked, hosts=[node.host], state="absent")["changed"]
        assert priority(node) == stored["before"]


@pytest.mark.parametrize("release", releases_with_file("cordon-unsaved.json"))
@pytest.mark.ci
def test_unsaved_cordon_of_earlier_release_is_saved_to_config_by_rerun(release: str) -> None:
    stored = json.loads(read_recorded_file(release, "cordon-unsaved.json"))
    with Deployment(host=HOSTS, replicas=2, sentinels=1, down_after_ms=10_000) as deployment:
        deployment.ask_every_second()
        node = deployment.replicas()[0]
        for setting, value in stored.items():
            node.command("CONFIG", "SET", setting, value)

        assert run_module("cordon", sentinels=deployment.sentinel_addresses, hosts=[node.host])["changed"]
        assert f"replica-priority {stored['replica-priority']}" in node.config_path.read_text()
        with node.client() as client:
            assert client.config_get("cluster-migration-barrier") == {"cluster-migration-barrier": "1"}
