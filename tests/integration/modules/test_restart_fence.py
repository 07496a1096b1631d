# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The only replica comes back empty between the trigger and its promotion, on real servers, while a client writes to it directly."""

import threading
from contextlib import contextmanager, suppress

import pytest
import redis

from lab import Deployment
from lab.faults.interrupted_run import run_failover_with_hooks


@contextmanager
def direct_writer(node):
    """Write to one node whatever its role, as a proxy's client may. Yield the keys that it has acknowledged."""
    acknowledged, stop = [], threading.Event()

    def write():
        with redis.Redis(node.host, node.port, socket_timeout=5) as client:
            while not stop.wait(0.005):
                with suppress(redis.RedisError):
                    client.set(key := f"direct-{len(acknowledged)}", 1)
                    acknowledged.append(key)

    thread = threading.Thread(target=write)
    thread.start()
    try:
        yield acknowledged
    finally:
        stop.set()
        thread.join()


@pytest.mark.timed  # The module has to notice the restart before the leader promotes, as guarantees.md says.
@pytest.mark.parametrize("server", ["redis-6.0", "redis-7.0", "redis-8.2"])
def test_replica_restarting_empty_mid_switchover_takes_no_writes_and_old_master_keeps_data(server):
    with Deployment(server, replicas=1) as deployment:
        old, (new,) = deployment.master(), deployment.replicas()
        old.command("SET", "kept", "yes")

        def restart(run):
            # The run stands still in here, so the leader must, too.
            leader = next(it for it in deployment.sentinels if it.address == str(run.record.leader))
            leader.pause()
            new.come_back_empty()
            leader.resume()

        options = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", "promotion": "sentinel"}
        with direct_writer(new) as acknowledged:
            result = run_failover_with_hooks({"triggered": restart}, options)
        assert (old.command("GET", "kept"), acknowledged) == ("yes", []), result
        assert new.command("CONFIG", "GET", "min-replicas-to-write")[1] == "0"
        assert "2000000000" not in new.config_path.read_text()
