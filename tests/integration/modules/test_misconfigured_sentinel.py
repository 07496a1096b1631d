# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""One Sentinel monitors 127.0.0.1. The others are right, and the master takes writes."""

from __future__ import annotations

import re
from typing import Any

import pytest

from lab import Deployment, Process
from lab.runners.modules import run_module
from lab.runners.remedies import repoint_sentinel, unexpected_checks
from lab.servers.binaries import MAIN_SPECS
from lab.servers.ports import PortReservation

HOSTS = ("127.0.0.2", "127.0.0.3", "127.0.0.4")


def restart_with(sentinel: Process, monitor: str) -> None:
    """Replace the line `sentinel monitor`. A Sentinel that has always had a wrong one knows no other server."""
    sentinel.stop()
    text = re.sub(r"(?m)^sentinel known-.*\n", "", sentinel.config_path.read_text())
    sentinel.config_path.write_text(re.sub(r"(?m)^sentinel monitor .*", monitor, text))
    sentinel.start()


def dry_run(sentinels: list[str]) -> dict[str, Any]:
    return run_module("failover", sentinels=sentinels, master_name="mymaster", check_mode=True)


@pytest.mark.parametrize("spec", MAIN_SPECS)
def test_sentinel_that_monitors_loopback_is_called_misconfigured_and_its_remedy_works(spec: str) -> None:
    with Deployment(spec, host=HOSTS) as deployment:
        master, (wrong, *others) = deployment.master(), deployment.sentinels
        # Otherwise the others remember it, and their hellos introduce them.
        for sentinel in deployment.sentinels:
            sentinel.stop()
        for sentinel in others:
            restart_with(sentinel, f"sentinel monitor mymaster {master.host} {master.port} 2")
        restart_with(wrong, f"sentinel monitor mymaster 127.0.0.1 {master.port} 2")
        deployment.wait_for(lambda: "s_down" in str(wrong.command("SENTINEL", "MASTER", "mymaster")), 30, "s_down")

        row = run_module("status_info", sentinels=[wrong.address])["masters"]["mymaster"]
        for said in (dry_run([wrong.address])["msg"], str(row)):
            assert f"Sentinel {wrong.address} seems to be misconfigured: it monitors 127.0.0.1:{master.port}" in said
            assert "add another Sentinel to the option sentinels" in said
            assert not re.search(r"No node takes writes|sentinel\.recover", said)

        remedy = dry_run([wrong.address, others[0].address])["remedy"]
        assert remedy.startswith(f"Sentinel {wrong.address} is misconfigured")
        (line,) = re.findall(r"`(sentinel monitor .*?)`", remedy)
        restart_with(wrong, line)
        deployment.wait_ready()
        moved = run_module("failover", sentinels=[wrong.address], master_name="mymaster")
        assert (moved["outcome"], moved["lossless"]) == ("switched", True), moved["msg"]


@pytest.mark.parametrize("spec", MAIN_SPECS)
def test_remedy_for_second_address_of_the_master_keeps_login_and_timeouts(spec: str) -> None:
    with Deployment(
        spec,
        host=HOSTS,
        node_config=lambda it: [f"bind {it.host} 127.0.0.1", "requirepass secret", "masterauth secret"],
        sentinel_master_config=["sentinel auth-pass {name} secret"],
        node_auth=(None, "secret"),
    ) as deployment:
        master, wrong = deployment.master(), deployment.sentinels[0]
        restart_with(wrong, f"sentinel monitor mymaster 127.0.0.1 {master.port} 2")
        deployment.wait_for(
            lambda: master.command("INFO", "server")["run_id"] in str(wrong.command("SENTINEL", "MASTER", "mymaster")),
            30,
            "the master's run id",
        )
        # Where the master does not answer this host on loopback, nothing shows that both addresses are one server.
        options: dict[str, Any] = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster"}
        options |= {"redis_password": "secret", "check_mode": True}
        with PortReservation(HOSTS) as ports:
            closed = {f"127.0.0.1:{master.port}": f"127.0.0.1:{ports.take()}"}
            refused = run_module("failover", address_map=closed, **options)
        assert refused["error"] == "sentinels_disagree"

        repoint_sentinel(refused["remedy"], wrong)
        deployment.wait_ready()
        assert not run_module("failover", **options).get("failed")
        assert unexpected_checks(run_module("health_check", **options)["checks"]) == []
