# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A master that still runs is not replaced, whatever error its address gives. Each case has a network of its own."""

from __future__ import annotations

from functools import partial

import pytest

from bench.outages.network import ADDRESSES, NAMES, in_own_network, require_namespaces, resolve, set_firewall
from lab.faults.broken_deployments import write_keys
from lab.faults.outages import (
    assert_fully_recovered,
    deployment_with_default_timers,
    master_status,
    printed_recover_options,
    recover,
    wait_until_sentinels_cannot_reach_master,
)
from lab.servers.queries import info

MASTER = ADDRESSES[0]
OWN_HOST = f"-s {MASTER} -d {MASTER} -j ACCEPT"


def by_name(place):
    settings = ("resolve-hostnames yes", "announce-hostnames yes", f"announce-ip {place.host}")
    return [f"sentinel {line}" for line in settings]


def cut_off_and_look(answer, drops_links):
    """Let the master's host reject new connections, or vanish. Return what status and recover say.

    Meanwhile an application writes to the master. Once the network is back, every node must have those writes.
    """
    named = {"host": NAMES, "sentinel_config": by_name, "node_config": lambda it: [f"replica-announce-ip {it.host}"]}
    with deployment_with_default_timers(
        "redis-7.0", quorum=3, **({"host": ADDRESSES} if answer else named)
    ) as deployment:
        a, b, c = deployment.nodes()
        keys = write_keys(deployment, a, "before", [b, c])
        with a.client(60) as application:
            port = application.client_info()["addr"].rpartition(":")[2]
            if answer:
                set_firewall(OWN_HOST, f"-d {MASTER} -p tcp --syn -j REJECT --reject-with {answer}")
            else:
                passing = [f"-p tcp --{end} {port} -j ACCEPT" for end in ("sport", "dport")]
                set_firewall(OWN_HOST, *passing, f"-d {MASTER} -j DROP", f"-s {MASTER} -j DROP")
                resolve(NAMES[1:])
            for kind in ("normal", "pubsub", "replica") if drops_links else ():
                application.client_kill_filter(_type=kind, skipme=True)
            if drops_links:
                wait_until_sentinels_cannot_reach_master(deployment, deployment.sentinels[1:])
            application.set("apart", 1)
            row = master_status(deployment, connect_timeout=2)
            refused = recover(deployment, connect_timeout=2, timeout=8 if drops_links else 600)
        assert [info(it)["role"] for it in (b, c)] == ["slave", "slave"], refused
        set_firewall()
        resolve(NAMES)
        for replica in (b, c):
            replica.command("CLIENT", "KILL", "TYPE", "master")
        deployment.wait_for(lambda: all(it.command("EXISTS", "apart") for it in (b, c)), 60, "the replicas")
        assert_fully_recovered(deployment, a, keys | {"apart"})
    return row, refused


def look(answer, drops_links):
    require_namespaces()
    row, refused = in_own_network(partial(cut_off_and_look, answer, drops_links))
    assert (refused["error"], refused["held"]) == ("master_heard", []), refused
    assert "No node takes writes" not in str(row)
    return row, refused


@pytest.mark.parametrize(
    ("answer", "cause"),
    [(None, "it may only be stalled or cut off"), ("icmp-port-unreachable", "its host seems firewalled")],
    ids=["name does not resolve", "port unreachable"],
)
@pytest.mark.ci
def test_recover_refuses_to_replace_partitioned_master_without_quorum(answer, cause):
    row, refused = look(answer, drops_links=True)
    assert row["state"]["detail"].startswith("No server was seen to reach the master")
    for text in (row["state"]["remedy"], refused["msg"]):
        assert (cause in text, "Repair the network" in text) == (True, True), text
    assert (
        "giving up writes that only" in refused["remedy"],
        "target" in printed_recover_options(refused["remedy"])[0],
    ) == (True, True)
    assert not (answer and any(it in str(row["findings"]) for it in ("still count", "still list it")))


@pytest.mark.ci
def test_recover_refuses_promptly_when_firewalled_master_keeps_existing_connections():
    """With the timeout of this run, waiting for Sentinel would outlast the lab's limit for a module."""
    row, refused = look("icmp-admin-prohibited", drops_links=False)
    assert (row["state"]["name"], "cannot be reached from here" in refused["msg"]) == ("master_unreachable", True), (
        refused
    )
