# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The option `prefer` and the availability zone, on real servers. Loopback addresses stand for hosts."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest

from lab import Deployment, Process
from lab.runners.modules import run_module
from lab.servers.replica_priority import reset_priorities


@pytest.fixture(scope="module")
def servers() -> Iterator[Deployment]:
    with Deployment("valkey-9.1", host=("127.0.0.2", "127.0.0.3", "127.0.0.4")) as running:
        running.ask_every_second()
        yield running


@pytest.fixture
def deployment(servers: Deployment) -> Deployment:
    for node in servers.nodes():
        node.command("CONFIG", "SET", "availability-zone", "")
    reset_priorities(servers)
    return servers


def fail_over(deployment: Deployment, **options: Any) -> dict[str, Any]:
    return run_module("failover", sentinels=deployment.sentinel_addresses, master_name="mymaster", **options)


def first_and_second_choice(deployment: Deployment) -> list[Process]:
    """The replicas in the order in which they would be promoted without any preference."""
    return sorted(deployment.replicas(), key=lambda node: str(node.command("INFO", "server")["run_id"]))


@pytest.mark.parametrize("promotion", [pytest.param("program", marks=pytest.mark.timed), "sentinel"])
def test_switchover_promotes_replica_on_preferred_host(deployment: Deployment, promotion: str) -> None:
    _first, second = first_and_second_choice(deployment)
    result = fail_over(deployment, prefer=f"127.0.0.77; {second.address}", promotion=promotion)
    assert (result["outcome"], result["lossless"]) == ("switched", True), result
    assert result["plan"]["new_master"]["host"] == second.host
    assert deployment.master() is second
    assert "prefer: no replica of mymaster is on 127.0.0.77" in result["notes"]


def test_a_preferred_host_may_be_given_by_name() -> None:
    with Deployment("redis-7.0", host=("127.0.0.2", "127.0.0.3", "127.0.0.1"), sentinels=1) as named:
        wanted = named.nodes()[2]
        wanted.command("CONFIG", "SET", "replica-priority", 200)
        options = {"sentinels": named.sentinel_addresses, "prefer": "localhost", "check_mode": True}
        assert run_module("failover", master_name="mymaster", **options)["new_master"]["host"] == wanted.host
        assert run_module("drain", hosts="127.0.0.2", **options)["plan"][0]["planned_master"] == wanted.address


def test_drain_skips_ineligible_preferred_replica_and_reports_reason(deployment: Deployment) -> None:
    first, second = first_and_second_choice(deployment)
    options = {"sentinels": deployment.sentinel_addresses, "hosts": deployment.master().host, "prefer": second.host}
    assert run_module("drain", check_mode=True, **options)["plan"][0]["planned_master"] == second.address
    second.command("CONFIG", "SET", "replica-priority", 0)
    (moved,) = run_module("drain", promotion="sentinel", **options)["masters"]
    assert (moved["outcome"], moved["new_master"]) == ("switched", first.address), moved
    assert f"prefer: {second.address} is passed over: its replica-priority is 0" in " ".join(moved["notes"])


@pytest.mark.parametrize(("prefer", "error"), [("127.0.0.77", "hosts_unknown"), ("127.0.0.0/8", "option_invalid")])
def test_prefer_option_with_unknown_or_invalid_host_is_refused(deployment: Deployment, prefer: str, error: str) -> None:
    result = fail_over(deployment, prefer=prefer)
    assert (result["outcome"], result["changed"], result["error"]) == ("refused", False, error)
    assert result["msg"].startswith("prefer")


def test_switchover_prefers_replica_in_same_availability_zone_as_master(deployment: Deployment) -> None:
    first, second = first_and_second_choice(deployment)
    for node, zone in ((deployment.master(), "north"), (first, "south"), (second, "north")):
        node.command("CONFIG", "SET", "availability-zone", zone)
    result = fail_over(deployment, promotion="sentinel")
    assert result["outcome"] == "switched", result
    assert deployment.master() is second
    assert f"{second.address} is preferred for its availability zone north, which is the master's" in result["notes"]
