# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""No replica can connect to the new master, which needs one to accept writes."""

from __future__ import annotations

import pytest
import redis

from lab import Deployment
from lab.deployment import Place
from lab.modules import run_module
from lab.remedies import follow

HOSTS = ("127.0.0.2", "127.0.0.3", "127.0.0.4")


def from_elsewhere(place: Place) -> list[str]:
    return ["bind-source-addr 127.0.0.1", f"sentinel announce-ip {place.host}"]


@pytest.mark.parametrize("promotion", ["auto", pytest.param("sentinel", marks=pytest.mark.exhaustive)])
def test_the_run_reports_the_outage_before_its_timeout_and_the_remedy_ends_it(promotion: str) -> None:
    with Deployment(
        "redis-7.0", host=HOSTS, node_config=["min-replicas-to-write 1"], sentinel_config=from_elsewhere
    ) as deployment:
        asked = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster"}
        new = deployment.replicas()[0]
        # Protected mode is the firewall: it admits 127.0.0.1, and so the Sentinels and the module, but no node.
        new.command("CONFIG", "SET", "protected-mode", "yes")
        # The lab would end a run that waits for this timeout.
        result = run_module("failover", **asked, target=new.address, promotion=promotion, timeout=3600)
        assert (result["outcome"], result["error"], result["lossless"]) == ("incomplete", "left_to_do", True)
        assert result["msg"].startswith(f"The new master {new.address} refuses every write")
        assert all(words in result["remedy"] for words in ("firewall", f"port {new.port}"))
        assert sum(result["remedy"] in entry["detail"] for entry in result["timeline"]) == 1, "shown while it waits"
        with pytest.raises(redis.ResponseError, match="NOREPLICAS"):
            new.command("SET", "key", "refused")

        follow(result["remedy"], new)
        assert new.command("SET", "key", "taken")
        new.command("CONFIG", "SET", "protected-mode", "no")
        deployment.wait_for(lambda: all(it.command("GET", "key") for it in deployment.nodes()), 30, "the replicas")
