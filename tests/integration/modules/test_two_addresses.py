# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A host name with several IP addresses stands for all of them. The servers are real; only the name server is not."""

from __future__ import annotations

import socket
from collections.abc import Iterator
from typing import Any

import pytest

from lab import Deployment
from lab.runners.modules import run_module

A, B, C, D = HOSTS = ("127.0.0.2", "127.0.0.3", "127.0.0.4", "127.0.0.5")
UNUSED = "127.0.0.77"
NAMES = {"both": (A, B), **{f"dual-{host[-1]}": (UNUSED, host) for host in HOSTS}, "named": (A, UNUSED)}


@pytest.fixture(scope="module")
def deployment() -> Iterator[Deployment]:
    """The master `a` is on the first address, and `b` on the second."""
    with Deployment("redis-7.0", host=HOSTS, masters=("a", "b"), replicas=3, mixed=True) as running:
        yield running


@pytest.fixture(autouse=True)
def name_server(monkeypatch: pytest.MonkeyPatch) -> None:
    resolve = socket.getaddrinfo

    def answer(host: str, *more: Any, **options: Any) -> list[Any]:
        return [row for ip in NAMES.get(host, (host,)) for row in resolve(ip, *more, **options)]

    monkeypatch.setattr(socket, "getaddrinfo", answer)


def plan(deployment: Deployment, module: str, **options: Any) -> dict[str, Any]:
    return run_module(module, sentinels=deployment.sentinel_addresses, check_mode=True, **options)


def test_avoid_option_excludes_every_ip_of_a_hostname(deployment: Deployment) -> None:
    for free in (B, C, D):
        avoid = [A, *(f"dual-{host[-1]}" for host in (B, C, D) if host != free)]
        result = plan(deployment, "drain", hosts=avoid[:1], avoid=avoid[1:], master_names=["a"])
        assert result["masters"][0]["planned_master"].startswith(f"{free}:")
        assert plan(deployment, "failover", master_name="a", avoid=avoid)["plan"]["new_master"]["host"] == free


def test_target_and_expected_master_match_second_ip_of_a_hostname(deployment: Deployment) -> None:
    master, replica = deployment.master("a"), deployment.replicas("a")[-1]
    target, expected = (f"dual-{node.host[-1]}:{node.port}" for node in (replica, master))
    result = plan(deployment, "failover", master_name="a", target=target, expected_master=expected)
    assert (result["outcome"], result["plan"]["new_master"]["host"]) == ("planned", replica.host)


def test_drain_matches_server_by_any_ip_of_its_mapped_hostname(deployment: Deployment) -> None:
    result = plan(deployment, "drain", hosts=[UNUSED], address_map={A: "named"})
    assert [master["outcome"] for master in result["masters"]] == ["planned", "unchanged"]


def test_drain_by_hostname_moves_masters_off_both_of_its_ips(deployment: Deployment) -> None:
    assert [deployment.master(name).host for name in "ab"] == [A, B]
    result = run_module("drain", sentinels=deployment.sentinel_addresses, hosts=["both"])
    assert result["counts"] == {"switched": 2}
    assert {deployment.master(name).host for name in "ab"} == {C, D}
