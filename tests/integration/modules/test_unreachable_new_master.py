# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""No replica can connect to the new master, which needs one to accept writes."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
import redis
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.progress_file import ENTRIES_FILE

from lab import Deployment
from lab.runners.modules import RunningModule
from lab.runners.remedies import follow_remedy
from lab.servers.deployment import ServerPlacement

HOSTS = ("127.0.0.2", "127.0.0.3", "127.0.0.4")


def from_elsewhere(place: ServerPlacement) -> list[str]:
    return ["bind-source-addr 127.0.0.1", f"sentinel announce-ip {place.host}"]


@pytest.mark.parametrize("promotion", ["auto", "sentinel"])
def test_write_outage_is_reported_live_with_remedy_when_replicas_cannot_reach_new_master(
    promotion: str, tmp_path: Path
) -> None:
    entries = tmp_path / "entries"
    entries.touch()

    def shown() -> list[str]:
        whole_lines = entries.read_text().split("\n")[:-1]
        return [json.loads(line)["detail"] for line in whole_lines if "firewall" in line]

    with Deployment(
        "redis-7.0", host=HOSTS, node_config=["min-replicas-to-write 1"], sentinel_config=from_elsewhere
    ) as deployment:
        asked = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", "promotion": promotion}
        new = deployment.replicas()[0]
        # Protected mode is the firewall: it admits 127.0.0.1, and so the Sentinels and the module, but no node.
        new.command("CONFIG", "SET", "protected-mode", "yes")
        live = {ENTRIES_FILE: str(entries)}
        with RunningModule("failover", **asked, target=new.address, timeout=3600, environment=live) as running:
            (said,) = deployment.wait_for(shown, 60, "the report of the outage")
            assert said.startswith(f"The new master {new.address} refuses every write")
            assert f"port {new.port}" in said
            with pytest.raises(redis.ResponseError, match="NOREPLICAS"):
                new.command("SET", "key", "refused")
            follow_remedy(said, new)
            assert new.command("SET", "key", "taken")
            new.command("CONFIG", "SET", "protected-mode", "no")
            result = running.result()
        assert (result["outcome"], result["lossless"], shown()) == ("switched", True, [said]), result
        deployment.wait_for(lambda: all(it.command("GET", "key") for it in deployment.nodes()), 30, "the replicas")
