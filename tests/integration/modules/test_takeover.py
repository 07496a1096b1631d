# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Equal offsets are not enough: a replica is promoted only if applications will work on it, and every remedy that is named does help."""

from __future__ import annotations

import hashlib
import json
import random
import re
import shlex
import struct
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any

import pytest
import redis
from redis.backoff import NoBackoff
from redis.retry import Retry

from lab import Deployment, Process
from lab.background import BackgroundThread
from lab.checkout import CHECKOUT
from lab.runners.modules import run_module
from lab.runners.remedies import unexpected_checks
from lab.servers.binaries import find_server, known_specs, specs_to_test
from lab.servers.certificates import Certificates, make_certificates
from lab.servers.deployment import ServerPlacement
from lab.servers.resyncs import assert_no_needless_full_sync

Result = dict[str, Any]
PERMISSIONS = (CHECKOUT / "docs/reference/permissions.md").read_text(encoding="utf-8")
DOCUMENTED = {line.split()[1]: line for line in reversed(re.findall(r"^user .+$", PERMISSIONS, re.MULTILINE)[2:])}
"""The minimal users that the page has for the nodes, by name."""


def move(deployment: Deployment, **options: Any) -> Result:
    return run_module("failover", sentinels=deployment.sentinel_addresses, master_name="mymaster", **options)


def checks(deployment: Deployment, **options: Any) -> list[Result]:
    result = run_module("health_check", sentinels=deployment.sentinel_addresses, master_name="mymaster", **options)
    return list(result["checks"])


def found(deployment: Deployment, **options: Any) -> set[tuple[str, str]]:
    """Name and status of each check that is not ok."""
    return {(it["name"], it["status"]) for it in unexpected_checks(checks(deployment, **options))}


def refused(deployment: Deployment, code: str, **options: Any) -> Result:
    master = deployment.master()
    result = move(deployment, **options)
    assert (result["outcome"], result["error"], result["changed"]) == ("refused", code, False), str(result)
    assert deployment.master() is master
    return result


def moved(deployment: Deployment, lossless: bool = True, **options: Any) -> Result:
    result = move(deployment, **options)
    assert (result["outcome"], result["error"], result["lossless"]) == ("switched", None, lossless), str(result)
    return result


def follow(deployment: Deployment, remedy: str) -> None:
    """Send the settings that a remedy names to the nodes that it names."""
    orders = re.findall(
        r"On (\S+?)(?:, for the duration of the switchover)?: (CONFIG SET \S+ [^ ,]+?)(?:,|\.(?: |$))", remedy
    )
    assert orders, remedy
    for address, command in orders:
        deployment.process(address).command(*shlex.split(command))


def in_sync(deployment: Deployment) -> None:
    def offsets() -> set[int]:
        return {node.client().info("replication")["master_repl_offset"] for node in deployment.nodes()}

    deployment.wait_for(lambda: len(offsets()) == 1, 30, "equal offsets")


def by_node(*lines: Sequence[str]) -> Callable[[ServerPlacement], Sequence[str]]:
    """The lines of node 0, which is the master, of node 1, and so on."""
    return lambda place: lines[place.index]


@contextmanager
def logged_in(node: Process, **login: Any) -> Iterator[redis.Redis]:
    with redis.Redis(node.host, node.port, single_connection_client=True, **login) as client:
        client.ping()
        yield client


@pytest.mark.parametrize("server", specs_to_test(*known_specs()))
def test_identical_nodes_get_no_warning_and_missing_acl_user_blocks_switchover(server: str) -> None:
    # Before Redis 7.2 each process lists the single commands in an order of its own.
    commands = "-keys -flushall -flushdb +info +time -sort +lastsave -scan +slowlog -randomkey"
    users = [f"user app on >secret ~app:* +@read +@write +@connection {commands}"]
    with Deployment(server, replicas=1, sentinels=1, node_config=users) as deployment:
        master, replica = deployment.nodes()
        with logged_in(master, username="app", password="secret") as application:
            application.set("app:1", "x", ex=600)
            master.command("EVAL", "return 1", 0)
            assert found(deployment) == set()
            (note,) = move(deployment, check_mode=True)["notes"]
            assert "knows no other Sentinel" in note
            replica.command("ACL", "DELUSER", "app")
            assert "user app (master: on, replica: missing)" in refused(deployment, "takeover_users")["msg"]


@pytest.mark.parametrize(
    ("old", "new"), [("redis-6.0", "redis-7.0"), ("redis-7.0", "redis-8.2"), ("redis-7.0", "valkey-9.1")]
)
def test_nodes_of_different_versions_get_only_version_warning(old: str, new: str) -> None:
    users = ["user app on >secret ~app:* +@all -@dangerous"]
    with Deployment(old, replicas=1, sentinels=1, node_config=users) as deployment:
        master, replica = deployment.nodes()
        replica.restart(find_server(new))
        deployment.wait_ready()
        with logged_in(master, username="app", password="secret"):
            (warning,) = unexpected_checks(checks(deployment, patience=0))
        assert (warning["name"], "it runs" in warning["detail"]) == ("replica", True)


@pytest.mark.ci
def test_replica_lacking_acl_user_in_use_on_master_is_not_promoted() -> None:
    rules = ("on", ">a-secret-of-the-app", "~*", "+@all")
    with Deployment() as deployment:
        master, first, second = deployment.nodes()
        master.command("ACL", "SETUSER", "app", *rules)
        with logged_in(master, username="app", password="a-secret-of-the-app"):
            assert found(deployment) == {("takeover_users", "warning"), ("takeover_users", "critical")}
            result = refused(deployment, "takeover_users")
            assert f"On {first.address}: ACL SETUSER app" in result["remedy"]
            assert move(deployment, check_mode=True, waivers=["takeover_users"])["outcome"] == "planned"
            second.command("ACL", "SETUSER", "app", *rules)
            assert found(deployment) == {("takeover_users", "warning")}
            refused(deployment, "takeover_users", target=first.address)
            result = moved(deployment)
        assert deployment.master() is second
        assert any(f"{second.address} is preferred to {first.address}" in it and "app" in it for it in result["notes"])
        with logged_in(second, username="app", password="a-secret-of-the-app") as application:
            assert application.set("key", "value")


def test_sentinel_is_kept_from_promoting_replica_with_too_low_maxclients() -> None:
    with Deployment(node_config=by_node([], ["maxclients 40", "replica-priority 1"], [])) as deployment:
        master, small, other = deployment.nodes()
        deployment.ask_every_second()
        with ExitStack() as clients:
            for _turn in range(40):
                clients.enter_context(logged_in(master))
            assert "maxclients" in refused(deployment, "takeover_settings", target=small.address)["msg"]
            moved(deployment, promotion="sentinel")
        assert deployment.master() is other
        assert small.client().config_get("replica-priority") == {"replica-priority": "1"}


@pytest.mark.parametrize("may_set", [True, False])
def test_coordinated_switchover_skips_replica_with_too_low_maxclients(may_set: bool) -> None:
    users = [f"user ops on >secret ~* &* +@all{'' if may_set else ' -config|set'}"]
    lines = by_node(users, [*users, "maxclients 40", "replica-priority 1"], users)
    with Deployment("valkey-9.1", node_config=lines) as deployment, ExitStack() as clients:
        master, small, other = deployment.nodes()
        deployment.ask_every_second()
        for _turn in range(40):
            clients.enter_context(logged_in(master))
        options = {"strategy": "coordinated", "redis_username": "ops", "redis_password": "secret"}
        if not may_set:
            remedy = refused(deployment, "target_not_steerable", **options)["remedy"]
            assert f"set replica-priority 0 on the replicas that must not become the master: {small.address}" in remedy
            small.command("CONFIG", "SET", "replica-priority", "0")

        def has_moved() -> bool:
            result = move(deployment, **options)
            assert result["error"] in (None, "target_not_steerable"), result
            return result["outcome"] == "switched"

        deployment.wait_for(has_moved, 60, "Sentinel to show the priority")
        assert deployment.master() is other
        assert small.client().config_get("replica-priority") == {"replica-priority": "1" if may_set else "0"}


def test_fallback_to_coordinated_strategy_skips_replica_with_too_low_maxmemory() -> None:
    users = ["user ops on >secret ~* &* +@all -client|pause"]
    lines = by_node(users, [*users, "maxmemory 2mb", "replica-priority 1"], users)
    with Deployment("valkey-9.1", node_config=lines) as deployment:
        master, small, other = deployment.nodes()
        deployment.ask_every_second()
        master.command("SETRANGE", "large", 4_000_000, "x")
        result = move(deployment, redis_username="ops", redis_password="secret")
        assert (result["outcome"], result["strategy"]) == ("switched", "coordinated"), result
        assert deployment.master() is other
        assert small.client().config_get("replica-priority") == {"replica-priority": "1"}


@pytest.mark.ci
def test_secrets_differing_between_nodes_are_reported_without_values_or_hashes() -> None:
    secrets = [f"{what}-of-node-{index}" for what in ("password", "phrase", "login") for index in (0, 1)]

    def lines(place: ServerPlacement) -> list[str]:
        return [
            f"user app on >password-of-node-{place.index} ~* +@all",
            f"tls-key-file-pass phrase-of-node-{place.index}",
            "user copy on >login-of-node-0 >login-of-node-1 +@all",
            "masteruser copy",
            f"masterauth login-of-node-{place.index}",
        ]

    with Deployment("redis-7.0", replicas=1, sentinels=1, node_config=lines) as deployment:
        with logged_in(deployment.master(), username="app", password="password-of-node-0"):
            health = run_module("health_check", sentinels=deployment.sentinel_addresses, master_name="mymaster")
            results = [health, refused(deployment, "takeover_users"), moved(deployment, waivers=["takeover_users"])]
        results.append(run_module("topology_info", sentinels=deployment.sentinel_addresses))
    rows = {row["setting"] for check in health["checks"] for row in check.get("differences", ())}
    assert rows == {"passwords of user app", "masterauth", "tls-key-file-pass"}
    text = json.dumps(results)
    assert [it for it in secrets if it in text or hashlib.sha256(it.encode()).hexdigest()[:16] in text] == []
    assert not re.search("[0-9a-f]{64}", text)


def test_switchover_with_minimal_acl_reports_skipped_user_and_module_comparisons() -> None:
    with Deployment(replicas=1, sentinels=1, node_config=[DOCUMENTED["failover"]]) as deployment:
        login = {"redis_username": "failover", "redis_password": "PASSWORD"}
        (users,) = (it for it in checks(deployment, **login) if it["name"] == "takeover_users")
        assert (users["status"], users["detail"].startswith("not known")) == ("ok", True)
        notes = " ".join(moved(deployment, **login)["notes"])
        assert ("ACL LIST" in notes, "MODULE LIST" in notes) == (True, True)


def fill(node: Process, keys: int) -> None:
    with node.client(30) as client, client.pipeline(transaction=False) as pipeline:
        for number in range(keys):
            pipeline.set(f"key:{number}", "x" * 1000)
        pipeline.execute(raise_on_error=False)


def test_replica_that_evicted_keys_is_promoted_only_with_accept_loss() -> None:
    cache = ["maxmemory 40mb", "maxmemory-policy allkeys-lru", "replica-ignore-maxmemory no"]
    with Deployment(node_config=cache) as deployment:
        master, first, second = deployment.nodes()
        fill(master, 3000)
        in_sync(deployment)

        def evict(node: Process) -> None:
            """As the buffers of a slow reader would, for a moment."""
            node.command("CONFIG", "SET", "maxmemory", node.client().info("memory")["used_memory"] - 1_000_000)
            deployment.wait_for(lambda: node.command("DBSIZE") < 3000, 10, "an eviction")
            node.command("CONFIG", "SET", "maxmemory", "40mb")

        evict(first)
        assert move(deployment, check_mode=True)["new_master"]["port"] == second.port
        evict(second)
        assert ("takeover_data", "critical") in found(deployment)
        assert "evicted" in refused(deployment, "takeover_data", waivers=["takeover_data"])["msg"]
        assert "evicted" in moved(deployment, lossless=False, accept_loss=True)["lossless_reason"]


def test_full_lru_cache_switches_over_and_fails_back_without_warning() -> None:
    cache = ["maxmemory 4mb", "maxmemory-policy allkeys-lru", "repl-backlog-size 1mb"]
    with Deployment(replicas=1, sentinels=1, node_config=cache) as deployment:
        deployment.ask_every_second()
        for _turn in ("there", "back"):
            fill(deployment.master(), 5000)
            assert deployment.master().client().info("stats")["evicted_keys"] > 0
            in_sync(deployment)
            assert found(deployment) == set()
            assert not [note for note in moved(deployment)["notes"] if "differs" in note]
            deployment.wait_ready()


@pytest.mark.ci
def test_switchover_refuses_until_replica_has_all_databases_in_use() -> None:
    with Deployment(replicas=1, sentinels=1, node_config=by_node(["databases 32"], [])) as deployment:
        master, replica = deployment.nodes()
        assert found(deployment) == {("takeover_settings", "warning")}
        with logged_in(master, db=20) as application:
            refused(deployment, "takeover_settings")
            application.set("key", "value")
        result = refused(deployment, "takeover_data")
        assert "databases" in result["msg"]
        assert f"Put databases 32 into the configuration file of {replica.address}" in result["remedy"]
        replica.config_path.write_text(replica.config_path.read_text() + "databases 32\n")
        replica.come_back_empty()
        deployment.ask_every_second()
        deployment.wait_ready()
        moved(deployment)
        with logged_in(replica, db=20) as application:
            assert application.get("key") == b"value"


def test_writable_replica_with_extra_keys_is_promoted_only_with_waiver() -> None:
    with Deployment(replicas=1, sentinels=1, node_config=by_node([], ["replica-read-only no"])) as deployment:
        fill(deployment.nodes()[1], 1000)
        assert "keys that the master lacks" in refused(deployment, "takeover_data")["msg"]
        moved(deployment, waivers=["takeover_data"])


def test_replica_without_persistence_is_skipped_despite_best_priority() -> None:
    with Deployment(node_config=by_node(["appendonly yes"], ["replica-priority 1"], ["appendonly yes"])) as deployment:
        _master, preferred, other = deployment.nodes()
        assert found(deployment) == {("takeover_settings", "warning")}
        only = move(deployment, check_mode=True, target=preferred.address)
        assert (only["error"], "the replica saves nothing" in only["msg"]) == ("takeover_settings", True)
        assert "appendonly" in " ".join(moved(deployment)["notes"])
        assert deployment.master() is other


def test_keyspace_notifications_and_lua_scripts_missing_on_replica_cause_warnings() -> None:
    with Deployment("redis-7.0", replicas=1, sentinels=1) as deployment:
        master = deployment.master()
        master.command("CONFIG", "SET", "notify-keyspace-events", "Ex")
        master.command("SCRIPT", "LOAD", "return 1")
        warnings = {it["name"]: it for it in unexpected_checks(checks(deployment))}
        assert {(name, it["status"]) for name, it in warnings.items()} == {
            ("takeover_settings", "warning"),
            ("takeover_data", "warning"),
        }
        notes = " ".join(move(deployment, check_mode=True)["notes"])
        assert ("notify-keyspace-events" in notes, "NOSCRIPT" in notes) == (True, True)
        follow(deployment, warnings["takeover_settings"]["remedy"])
        deployment.replicas()[0].command("SCRIPT", "LOAD", "return 1")
        assert found(deployment) == set()


def test_dead_master_fails_over_even_if_replica_has_too_few_databases() -> None:
    lines = by_node(["databases 32"], [])
    with Deployment(replicas=1, sentinels=1, quorum=1, down_after_ms=60_000, node_config=lines) as deployment:
        master, replica = deployment.nodes()
        with logged_in(master, db=20) as application:
            application.set("key", "value")
        master.kill()
        moved(deployment, lossless=False, strategy="plain", accept_loss=False, **_once_silent(deployment, master))
        assert deployment.master() is replica


def _once_silent(deployment: Deployment, master: Process) -> Result:
    """Wait until Sentinel has not heard the master for long enough. Return the option that then allows the move."""

    def silent_ms() -> int:
        row = deployment.sentinels[0].command("SENTINEL", "MASTER", "mymaster")
        return int(row[row.index("last-ok-ping-reply") + 1])

    deployment.wait_for(lambda: silent_ms() > 3000, 20, "silence")
    return {"expected_master": master.address}


class VectorWriter(BackgroundThread):
    """Adds vectors with CAS, which the server finishes in a thread."""

    def __init__(self, deployment: Deployment, name: str) -> None:
        super().__init__()
        self._sentinels = [(sentinel.host, sentinel.port) for sentinel in deployment.sentinels]
        self._name = name
        self.acknowledged: list[str] = []

    def work(self) -> None:
        sentinel = redis.sentinel.Sentinel(self._sentinels, socket_timeout=5.0)
        master = sentinel.master_for("mymaster", retry=Retry(NoBackoff(), 0))
        vectors = random.Random(self._name)
        while not self.over.is_set():
            element = f"{self._name}:{vectors.getrandbits(64)}"
            try:
                master.execute_command("VADD", "vectors", "FP32", _vector(vectors), element, "CAS", "EF", 500)
                self.acknowledged.append(element)
            except redis.RedisError:
                self.over.wait(0.01)


def _vector(numbers: random.Random) -> bytes:
    return struct.pack("256f", *(numbers.random() for _turn in range(256)))


@pytest.mark.parametrize("server", specs_to_test("redis-8.2"))
@pytest.mark.ci
def test_master_running_vadd_is_fenced_with_min_replicas_instead_of_client_pause(server: str) -> None:
    with Deployment(server, replicas=1, sentinels=1) as deployment:
        if not (deployment.server.family == "redis" and deployment.server.version >= (8, 0, 0)):
            pytest.skip("only Redis 8 has vector sets")
        master = deployment.master()
        assert move(deployment, check_mode=True)["plan"]["fence"] == "pause"
        with ExitStack() as running:
            writers = [running.enter_context(VectorWriter(deployment, name)) for name in "abc"]
            deployment.wait_for(lambda: all(len(it.acknowledged) > 50 for it in writers), 30, "vectors")
            result = move(deployment, catch_up_timeout=2)
        assert (result["outcome"], result["lossless"]) == ("switched", True), str(result)
        assert (result["plan"]["fence"], "VADD" in " ".join(result["notes"])) == ("min_replicas", True)
        assert master.alive
        assert "cmdstat_client|pause" not in {
            name for name, it in master.client().info("commandstats").items() if it["calls"]
        }
        with deployment.master().client() as client:
            elements = set(client.execute_command("VRANDMEMBER", "vectors", 1_000_000))
        assert {it for writer in writers for it in writer.acknowledged} <= elements


@pytest.mark.parametrize("server", specs_to_test("redis-6.0", "redis-6.2", "redis-7.0"))
def test_serve_stale_data_off_needs_remedy_before_switchover_only_on_redis_6(server: str) -> None:
    with Deployment(server, node_config=["replica-serve-stale-data no"]) as deployment:
        if deployment.server.version < (6, 2, 0):
            (warning, _of_the_other) = unexpected_checks(checks(deployment))
            assert (warning["name"], warning["status"]) == ("takeover_replication", "warning")
            follow(deployment, warning["remedy"])
        elif deployment.server.version < (7, 0, 0):
            result = refused(deployment, "takeover_replication")
            assert "replica-serve-stale-data" in result["msg"]
            follow(deployment, result["remedy"])
        assert_no_needless_full_sync(moved(deployment))


def tls_options(certificates: Certificates) -> Result:
    return {
        "tls": True,
        "ca_certs": str(certificates.ca),
        "client_cert_file": str(certificates.client.cert),
        "client_key_file": str(certificates.client.key),
    }


def test_switchover_refuses_until_master_has_tls_replication_enabled(tmp_path: Path) -> None:
    certificates = make_certificates(tmp_path)
    lines = by_node(["tls-replication no", "min-replicas-to-write 1"], ["min-replicas-to-write 1"])
    with Deployment("redis-7.0", replicas=1, sentinels=1, tls=certificates, node_config=lines) as deployment:
        options = tls_options(certificates)
        assert found(deployment, **options) == {("takeover_replication", "critical")}
        follow(deployment, refused(deployment, "takeover_replication", **options)["remedy"])
        moved(deployment, **options)
        assert deployment.master().command("SET", "key", "value")


def test_switchover_refuses_master_above_maxmemory_until_limit_is_raised() -> None:
    with Deployment("redis-7.0", replicas=1, sentinels=1) as deployment:
        fill(deployment.master(), 5000)
        in_sync(deployment)
        for node in deployment.nodes():
            node.command("CONFIG", "SET", "maxmemory", "3mb")
        (failed,) = (it for it in checks(deployment) if it["status"] == "critical")
        assert "above its maxmemory" in failed["detail"]
        room = re.findall(r"CONFIG SET maxmemory (\d+)", refused(deployment, "node_out_of_memory")["remedy"])[0]
        for node in deployment.nodes():
            node.command("CONFIG", "SET", "maxmemory", room)
        moved(deployment)


def test_coordinated_switchover_needs_documented_extra_acl_for_sentinel_user() -> None:
    more = re.findall(r"For the strategy `coordinated` \(Valkey 9\), add `(.+?)`", PERMISSIONS)[0].split()
    login = ["sentinel auth-user {name} sentinel", "sentinel auth-pass {name} PASSWORD"]
    with Deployment("valkey-9.1", node_config=[DOCUMENTED["sentinel"]], sentinel_master_config=login) as deployment:
        assert found(deployment) == {("sentinel_user", "warning")}
        assert " ".join(more) in refused(deployment, "sentinel_user", strategy="coordinated")["remedy"]
        for node in deployment.nodes():
            node.command("ACL", "SETUSER", "sentinel", *more)
        assert found(deployment) == set()
        assert move(deployment, strategy="coordinated")["outcome"] == "switched"
        assert [entry for node in deployment.nodes() for entry in node.command("ACL", "LOG")] == []


@pytest.mark.parametrize("server", [it for it in specs_to_test("valkey-9.1") if it in ("valkey-9.1", "redis-8.8")])
def test_nodes_authenticating_by_tls_certificate_switch_over_without_warning(server: str, tmp_path: Path) -> None:
    certificates = make_certificates(tmp_path)
    lines = ["tls-auth-clients-user CN", "user server on allchannels +@all", "requirepass secret"]
    with Deployment(
        server, replicas=1, sentinels=1, tls=certificates, node_config=lines, node_auth=(None, "secret")
    ) as deployment:
        options = {**tls_options(certificates), "redis_password": "secret"}
        assert found(deployment, **options) == set()
        moved(deployment, **options)


def test_dual_channel_replication_needs_documented_extra_acl_for_replica_user() -> None:
    (more,) = re.findall(r"`dual-channel-replication-enabled yes`, add `(.+?)`", PERMISSIONS)
    lines = [DOCUMENTED["replica"], "masteruser replica", "masterauth PASSWORD", "repl-diskless-sync yes"]
    with Deployment("valkey-9.1", replicas=1, sentinels=1, node_config=lines) as deployment:
        for node in deployment.nodes():
            node.command("CONFIG", "SET", "dual-channel-replication-enabled", "yes")
        assert found(deployment) == {("replication_login", "warning")}
        for node in deployment.nodes():
            node.command("ACL", "SETUSER", "replica", more)
            node.command("CONFIG", "REWRITE")
        assert found(deployment) == set()
        deployment.replicas()[0].come_back_empty()
        deployment.wait_ready()
        assert deployment.master().command("ACL", "LOG") == []
