# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the guides say about backups, expiry times and the quorum holds on real servers."""

from __future__ import annotations

import pytest

from lab import Deployment
from lab.runners.modules import run_module

pytestmark = pytest.mark.exhaustive


@pytest.mark.parametrize("server", ["redis-7.0", "valkey-8.1"])
def test_switchover_during_bgsave_keeps_snapshots_and_locks_without_a_full_resync(server: str) -> None:
    with Deployment(server, down_after_ms=30_000) as deployment:
        old = deployment.master()
        old.command("MSET", *(word for number in range(600) for word in (f"key:{number}", 1)))
        old.command("SET", "lock", "ann", "NX", "EX", 3600)
        expiry_ms = old.command("PEXPIRETIME", "lock")
        deployment.wait_for(lambda: all(it.command("EXISTS", "lock") for it in deployment.nodes()), 60, "the keys")
        for node in deployment.nodes():
            node.command("CONFIG", "SET", "rdb-key-save-delay", 500_000)
            node.command("BGSAVE")
        moved = run_module("failover", sentinels=deployment.sentinel_addresses, master_name="mymaster")
        assert (moved["outcome"], moved["lossless"]) == ("switched", True), moved["msg"]
        new = deployment.master()
        assert (new.command("PEXPIRETIME", "lock"), new.command("INFO")["sync_full"]) == (expiry_ms, 0)
        assert all(node.command("INFO")["rdb_bgsave_in_progress"] for node in deployment.nodes())


def test_status_warns_until_every_sentinel_has_the_new_quorum() -> None:
    with Deployment(sentinels=5, quorum=2, down_after_ms=30_000) as deployment:

        def warns() -> bool:
            row = run_module("status_info", sentinels=deployment.sentinel_addresses)["masters"]["mymaster"]
            return any("quorum" in finding["detail"] for finding in row["findings"])

        for sentinel in deployment.sentinels:
            sentinel.command("SENTINEL", "SET", "mymaster", "quorum", 3)
            assert warns() is (sentinel is not deployment.sentinels[-1])
