# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""An old master whose role is not saved restarts as a master while the run still waits for it."""

from __future__ import annotations

from lab import Deployment
from lab.faults.command_proxy import CommandFaultProxy
from lab.runners.modules import run_module
from lab.servers.files import edit_config_file

LOAD_FOR_TWO_SECONDS = ["key-load-delay 1000", "loading-process-events-interval-bytes 1024"]


def test_switchover_demotes_restarted_old_master_once_it_finishes_loading() -> None:
    with Deployment(replicas=1) as deployment:
        old = deployment.master()
        old.command("MSET", *(word for key in range(2000) for word in (key, "v" * 100)))
        old.command("SAVE")
        edit_config_file(old, add=LOAD_FOR_TWO_SECONDS)

        def restart() -> None:
            old.kill()
            old.launch()

        with CommandFaultProxy([old.address], "CLIENT KILL TYPE", instead=restart) as wire:
            result = run_module(
                "failover",
                sentinels=deployment.sentinel_addresses,
                master_name="mymaster",
                address_map=wire.address_map,
                rewrite_config=False,
            )
        assert wire.struck, result
        # Sentinel, which is seconds later, would send SLAVEOF.
        sent = old.command("INFO", "commandstats")
        orders = sent["cmdstat_replicaof"]
        assert (orders["calls"] - orders["failed_calls"], "cmdstat_slaveof" in sent) == (1, False), (sent, result)
