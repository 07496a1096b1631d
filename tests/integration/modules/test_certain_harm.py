# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A switchover is refused for harm that is certain, goes on despite harmless differences, and each remedy helps."""

from __future__ import annotations

import re
import shlex
import stat
import subprocess
from contextlib import closing, suppress

import pytest
import redis
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.saving import how_to_load_from_file

from lab import Deployment
from lab.background import BackgroundThread
from lab.runners.modules import run_module
from lab.servers.binaries import known_specs, specs_to_test
from lab.servers.spares import SpareServers

MB = 2**20


class CallingKeys(BackgroundThread):
    """Connects for each call, so that only the master's statistics show the command."""

    def __init__(self, node):
        super().__init__()
        self.node = node

    def work(self):
        while not self.over.wait(0.05):
            with suppress(redis.RedisError), closing(self.node.client()) as client:
                client.keys()
                client.ping()


def pair(server="redis-7.0", master=(), replica=(), both=()):
    lines = [[*both, *master], [*both, *replica]]
    return Deployment(server, replicas=1, sentinels=1, node_config=lambda place: lines[place.index])


def move(deployment, **options):
    return run_module("failover", sentinels=deployment.sentinel_addresses, master_name="mymaster", **options)


def outcome(deployment, **options):
    """The error of a dry run, or else its outcome."""
    result = move(deployment, check_mode=True, **options)
    return result["error"] or result["outcome"]


def follow(remedy, node):
    (command,) = re.findall(rf"On {node.address}: (CONFIG SET [^,]+),", remedy)
    node.command(*shlex.split(command))


def in_sync(deployment):
    def offsets():
        return {node.client().info("replication")["master_repl_offset"] for node in deployment.nodes()}

    deployment.wait_for(lambda: len(offsets()) == 1, 30, "equal offsets")


def test_replica_whose_own_copy_exceeds_its_limit_is_refused_and_keeps_every_key_after_the_remedy():
    cache = ["maxmemory 8mb", "maxmemory-policy allkeys-lru"]
    with pair(both=cache, replica=["hash-max-listpack-entries 0"]) as deployment:
        master, replica = deployment.nodes()
        with master.client().pipeline(transaction=False) as pipeline:
            for key in range(3000):
                pipeline.hset(f"h{key}", mapping={f"f{it}": it for it in range(80)})
            pipeline.execute()
        in_sync(deployment)
        refused = move(deployment)
        assert (refused["outcome"], refused["error"]) == ("refused", "takeover_data"), refused["msg"]
        assert outcome(deployment, waivers=["takeover_data", "takeover_settings"]) == "takeover_data"
        assert outcome(deployment, accept_loss=True) == "planned"
        follow(refused["remedy"], replica)
        assert move(deployment)["lossless"] is True
        replica.command("SET", "one", "more")
        assert replica.command("DBSIZE") == 3001


@pytest.mark.parametrize("server", specs_to_test(*known_specs()))
def test_full_cache_with_subscribers_and_commands_renamed_everywhere_moves(server):
    lines = ["maxmemory 16mb", "maxmemory-policy allkeys-lru", "notify-keyspace-events Ex", "rename-command KEYS LIST"]
    with (
        pair(server, both=[*lines, "repl-backlog-size 1mb"]) as deployment,
        closing(deployment.master().client().pubsub()) as subscriber,
    ):
        master = deployment.master()
        subscriber.subscribe("__keyevent@0__:expired")
        master.command("LIST", "*")
        for key in range(3000):
            master.command("SET", key, "x" * 8000)
        in_sync(deployment)
        assert master.client().info()["evicted_keys"]
        result = move(deployment)
        assert (result["outcome"], "differs" in " ".join(result["notes"])) == ("switched", False), result["msg"]


@pytest.mark.parametrize("server", specs_to_test("redis-6.0", "redis-7.0", "valkey-9.1"))
def test_keyspace_events_and_commands_that_the_replica_lacks_need_the_waiver_while_in_use(server):
    with pair(server, master=["notify-keyspace-events Egx"], replica=['rename-command KEYS ""']) as deployment:
        master, replica = deployment.nodes()
        with closing(master.client()) as client:
            client.keys()
            client.ping()
        planned = move(deployment, check_mode=True)
        assert planned["outcome"] == "planned", planned["msg"]
        assert all(it in " ".join(planned["notes"]) for it in ("notify-keyspace-events", "command KEYS"))

        with closing(master.client().pubsub()) as subscriber:
            subscriber.subscribe("__keyevent@0__:expired")
            refused = move(deployment)
            assert (refused["outcome"], refused["error"]) == ("refused", "takeover_settings"), refused["msg"]
            assert outcome(deployment, waivers=["takeover_settings"]) == "planned"
            follow(refused["remedy"], replica)
            assert outcome(deployment) == "planned"

        with CallingKeys(master):
            refused = move(deployment)
            assert (refused["outcome"], refused["error"]) == ("refused", "takeover_settings"), refused["msg"]
            assert "rename-command" in refused["remedy"]
            replica.config_path.write_text(re.sub("rename-command.*", "", replica.config_path.read_text()))
            replica.restart()
            deployment.wait_ready()
            assert move(deployment)["outcome"] == "switched"


def test_monitoring_user_with_its_own_password_and_a_cache_that_waives_persistence_move():
    agent = "user agent on >{} -@all +info +ping"
    with pair(
        master=[agent.format("one"), "save 3600 1", "maxmemory 1gb"], replica=[agent.format("two")]
    ) as deployment:
        _master, replica = deployment.nodes()
        assert outcome(deployment) == "takeover_settings"
        assert outcome(deployment, waivers=["persistence"]) == "planned"
        checks = run_module("health_check", sentinels=deployment.sentinel_addresses, master_name="mymaster")["checks"]
        found = {it["name"]: it for it in checks}
        assert found["takeover_users"]["status"] == "warning"
        assert f"On {replica.address}: CONFIG SET maxmemory {1024 * MB}," in found["takeover_settings"]["remedy"]
        assert move(deployment, waivers=["persistence"])["outcome"] == "switched"


def test_replacement_of_the_only_node_that_saves_needs_the_waiver_or_a_new_node_that_saves():
    hosts = ("127.0.0.2", "127.0.0.3", "127.0.0.4")
    with Deployment("redis-7.0", host=hosts) as deployment, SpareServers(deployment) as spares:
        old, new = deployment.nodes()[2], spares.node("127.0.0.5", lines=['save ""'])
        given = {"sentinels": deployment.sentinel_addresses, "old_host": old.host, "new_host": new.host}

        def plan(**more):
            return run_module("replace_host_info", **given, ports={"mymaster": new.port}, **more)

        assert not plan().get("error")
        old.command("CONFIG", "SET", "save", "3600 1")
        refused = plan()
        assert refused["error"] == "persistence", refused["msg"]
        assert not plan(waivers=["persistence"]).get("error")
        follow(refused["remedy"], new)
        assert not plan().get("error")


def test_start_command_for_the_official_image_keeps_a_rewritten_file_private():
    with pair() as deployment:
        replica = deployment.nodes()[1]
        replica.stop()
        (script,) = re.findall(r"sh -c '(.*?)'", how_to_load_from_file([]))
        script = script.replace("redis-server FILE", shlex.join([*replica.server.argv, str(replica.config_path)]))

        def has_rewritten():
            with suppress(redis.ConnectionError):
                return replica.command("CONFIG", "REWRITE")

        with subprocess.Popen(["sh", "-c", script], umask=0o022, stdout=subprocess.DEVNULL) as server:
            try:
                deployment.wait_for(has_rewritten, 30, "the rewrite")
                assert stat.S_IMODE(replica.config_path.stat().st_mode) == 0o600
            finally:
                server.kill()
