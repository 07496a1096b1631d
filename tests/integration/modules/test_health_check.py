# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""`health_check` on real servers finds nothing wrong with a healthy deployment, and names each bad state with its remedy."""

from __future__ import annotations

import contextlib
import json
import time
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.redis_ha.sentinel.plugins.modules import health_check, topology_info

from lab import Deployment, Process
from lab.machine_load import slowdown_factor
from lab.runners.modules import run_module
from lab.runners.remedies import unexpected_checks
from lab.runners.return_docs import return_doc_mismatches
from lab.servers.binaries import known_specs, specs_to_test
from lab.servers.certificates import make_certificates
from lab.servers.deployment import ServerPlacement

OUR_PASSWORD = "our-very-secret-word"
SENTINELS_PASSWORD = "another-very-secret-word"
SECRETS = (OUR_PASSWORD, SENTINELS_PASSWORD)

DOCUMENTED = yaml.safe_load(health_check.RETURN)

FIRST_CHOICE = 50
"""The priority of the replica that is promoted. It is lower than the others', so that no priority has to be raised."""


def look(deployment: Deployment, phase: str = "before", **options: Any) -> dict[str, Any]:
    """Run the module with one Sentinel of a deployment, and check that the result holds no secrets."""
    result = run_module(
        "health_check",
        **{
            "sentinels": deployment.sentinel_addresses[:1],
            "master_name": "mymaster",
            "phase": phase,
            "patience": 0,
            "connect_timeout": 1.0,
            **options,
        },
    )
    told = json.dumps({name: value for name, value in result.items() if name != "invocation"})
    assert not [secret for secret in SECRETS if secret in told]
    assert not result.get("failed"), str(result)
    assert result["changed"] is (options.get("check_config_writable", False) and not options.get("check_mode", False))
    assert result["healthy"] == all(check["status"] != "critical" for check in result["checks"])
    return result


def wrong(result: dict[str, Any]) -> dict[str, str]:
    """The checks that are not ok: the worst status of each, by its name."""
    statuses: dict[str, str] = {}
    for check in unexpected_checks(result["checks"]):
        assert check["remedy"], check
        statuses[check["name"]] = (
            "critical" if "critical" in (check["status"], statuses.get(check["name"])) else "warning"
        )
    return statuses


def told(result: dict[str, Any], name: str) -> str:
    """What a check found and what it advises, as one text."""
    lines = [f"{check['detail']} -> {check['remedy']}" for check in result["checks"] if check["name"] == name]
    return "\n".join(lines)


def fail_over(deployment: Deployment, outcome: str = "switched", **options: Any) -> dict[str, Any]:
    result = run_module("failover", sentinels=deployment.sentinel_addresses[:1], master_name="mymaster", **options)
    assert result["outcome"] == outcome, str(result)
    return result


def row(sentinel: Process) -> dict[str, str]:
    """The fields that a Sentinel shows of the master."""
    return _fields(sentinel.command("SENTINEL", "MASTER", "mymaster"))


# ---- healthy deployments ---------------------------------------------------------------------------------------------


def prefer_node_1(place: ServerPlacement) -> Sequence[str]:
    return [f"replica-priority {FIRST_CHOICE}"] if place.index == 1 else []


IPV6 = {"host": "::1"}


SHAPES: dict[str, tuple[str, dict[str, Any]]] = {
    "IPv6, Redis": ("redis-7.0", IPV6),
    "IPv6, Valkey": ("valkey-9.1", IPV6),
    "several masters": ("redis-7.0", {"masters": ("mymaster", "other"), "replicas": 1}),
}


@pytest.mark.parametrize("spec", specs_to_test(*known_specs()))
@pytest.mark.ci
def test_healthy_deployment_passes_checks_before_and_after_switchover(spec: str) -> None:
    """Nothing is wrong before a move, right after it, and before the next one. Then the servers get a pause, and a file that cannot be written."""
    with Deployment(spec, node_config=prefer_node_1) as deployment:
        old, after = _lives_through_a_failover(deployment, check_config_writable=True)
        assert told(after, "old_master").startswith(f"{old.address} is a replica, and its configuration file says so")
        _see_what_the_version_shows(deployment)
        assert_documented(after)


@pytest.mark.parametrize("name", SHAPES)
def test_ipv6_and_multi_master_deployments_pass_checks_around_switchover(name: str) -> None:
    spec, shape = SHAPES[name]
    with Deployment(spec, node_config=prefer_node_1, **shape) as deployment:
        _lives_through_a_failover(deployment)
        for other in deployment.master_names[1:]:
            assert wrong(look(deployment, master_name=other, patience=3)) == {}


def test_deployment_with_sub_replicas_passes_checks_around_switchover() -> None:
    """Sentinel does not know replicas of replicas. Here one follows the replica that is promoted, and one follows another replica."""
    with (
        Deployment("redis-7.0", node_config=prefer_node_1) as deployment,
        Deployment("redis-7.0", replicas=1, sentinels=0) as below,
    ):
        # After the move Sentinel learns of the replica that follows the new master. By default that takes up to ten seconds.
        deployment.ask_every_second()
        for node, leader in zip(below.nodes(), deployment.replicas(), strict=True):
            node.command("REPLICAOF", leader.host, str(leader.port))
        deployment.master().command("SET", "written", "before")
        deployment.wait_for(
            lambda: [node.command("GET", "written") for node in below.nodes()] == ["before"] * 2, 10, "all to have it"
        )
        _lives_through_a_failover(deployment)
        deployment.master().command("SET", "written", "after")
        deployment.wait_for(
            lambda: [node.command("GET", "written") for node in below.nodes()] == ["after"] * 2, 10, "all to have it"
        )


def _lives_through_a_failover(deployment: Deployment, **options: Any) -> tuple[Process, dict[str, Any]]:
    """Move the master, and check that nothing is wrong before the move, right after it, and before the next one.

    Returns:
        The old master, and the result of `health_check` right after the move.
    """
    before = look(deployment, patience=3, **options)
    assert wrong(before) == {}
    assert told(before, "clocks").startswith("no replica's clock was seen to differ")
    old, new = deployment.master(), deployment.nodes()[1]
    assert fail_over(deployment, check_mode=True, outcome="planned")["plan"]["steering"] == {}
    moved = fail_over(deployment)
    assert (moved["new_master"], moved["lossless"]) == ({"host": new.host, "port": new.port}, True)
    after = look(deployment, "after", baseline=before["snapshot"], patience=3, **options)
    assert wrong(after) == {}
    assert f"from {old.address} to {new.address}" in told(after, "master_moved")
    assert "0 full" in told(after, "resynchronised")
    assert wrong(look(deployment, patience=3)) == {}
    return old, after


HOST_NAMES = {
    "host": "localhost",
    "node_config": ["replica-announce-ip localhost"],
    "sentinel_config": ["sentinel resolve-hostnames yes", "sentinel announce-hostnames yes"],
}


@pytest.mark.parametrize(
    "shape", [{"replicas": 1}, {"replicas": 4, "sentinels": 5}, HOST_NAMES], ids=["small", "large", "names"]
)
def test_small_large_and_hostname_based_deployments_pass_checks(shape: dict[str, Any]) -> None:
    with Deployment("redis-7.0", **shape) as deployment:
        assert wrong(look(deployment, patience=3)) == {}


def test_healthy_tls_deployment_passes_checks(tmp_path: Path) -> None:
    certificates = make_certificates(tmp_path)
    with Deployment("redis-7.0", tls=certificates) as deployment:
        result = look(
            deployment,
            patience=3,
            tls=True,
            ca_certs=str(certificates.ca),
            client_cert_file=str(certificates.client.cert),
            client_key_file=str(certificates.client.key),
        )
        assert wrong(result) == {}


def _see_what_the_version_shows(deployment: Deployment) -> None:
    """Check what this server version shows of a pause of writes on a replica, and of a Sentinel that cannot save its configuration."""
    name = deployment.server.name
    replica, sentinel = deployment.replicas()[0], deployment.sentinels[1]
    has_write_pause = not name.startswith("redis-6.0")
    replica.command("CLIENT", "PAUSE", "20000", *(["WRITE"] if has_write_pause else []))
    with file_replaced_by_a_folder(sentinel):
        result = look(deployment, "after", connect_timeout=0.5, check_config_writable=True)
    if has_write_pause:
        assert f"writes are paused on {replica.address}: " in told(result, "no_pause")
        assert "CLIENT UNPAUSE" in told(result, "no_pause")
        # The pause also holds up what the master sends, so the replica may seem to stand still.
        expected = {"no_pause"} | (wrong(result).keys() & {"replica_follows"})
    else:
        # On Redis 6.0 a pause holds up every command.
        assert f"node {replica.address}: the reply timed out" in told(result, "nodes_reachable")
        expected = {"nodes_reachable"}
    if name.startswith("redis-6"):
        assert told(result, "sentinel_config_writable").startswith("not known: before Redis 7.0 a Sentinel answers OK")
    else:
        assert f"Sentinel {sentinel.address} did not confirm that it can save its configuration" in told(
            result, "sentinel_config_writable"
        )
        assert "disk is not full" in told(result, "sentinel_config_writable")
        expected |= {"sentinel_config_writable"}
    assert wrong(result) == dict.fromkeys(expected, "critical")


@contextlib.contextmanager
def file_replaced_by_a_folder(process: Process) -> Iterator[None]:
    """Put a folder in the place of a server's configuration file, which not even root can rewrite then."""
    kept = process.config_path.with_suffix(".kept")
    process.config_path.rename(kept)
    process.config_path.mkdir()
    try:
        yield
    finally:
        process.config_path.rmdir()
        kept.rename(process.config_path)


def assert_documented(result: dict[str, Any]) -> None:
    """Check that the result has exactly the keys of RETURN, and that its snapshot has the keys that `topology_info` returns."""
    returned = {name: value for name, value in result.items() if name not in ("changed", "msg", "invocation")}
    assert (
        return_doc_mismatches(
            returned, {name: entry for name, entry in DOCUMENTED.items() if entry["returned"] == "success"}
        )
        == []
    )
    one_master = yaml.safe_load(topology_info.RETURN)["masters"]["contains"]
    snapshot = {
        name: value for name, value in result["snapshot"].items() if name not in ("format", "master_name", "taken_at")
    }
    assert return_doc_mismatches(snapshot, one_master) == []


# ---- bad states ------------------------------------------------------------------------------------------------------


@pytest.fixture(scope="module")
def shared() -> Iterator[Deployment]:
    """A deployment with users and passwords. Its Sentinels ask every second, so they soon see that a test has undone its changes."""
    with Deployment(
        down_after_ms=2000,
        node_config=[
            f"requirepass {OUR_PASSWORD}",
            f"masterauth {OUR_PASSWORD}",
            f"user watcher on >{SENTINELS_PASSWORD} ~* &* +@all",
        ],
        sentinel_master_config=[
            "sentinel auth-user {name} watcher",
            f"sentinel auth-pass {{name}} {SENTINELS_PASSWORD}",
        ],
        node_auth=(None, OUR_PASSWORD),
    ) as deployment:
        deployment.ask_every_second()
        yield deployment


def look_at(deployment: Deployment, phase: str = "before", **options: Any) -> dict[str, Any]:
    return look(deployment, phase, **{"redis_password": OUR_PASSWORD, **options})


@pytest.fixture
def sick(shared: Deployment) -> Iterator[Deployment]:
    """A deployment that a test brings into a bad state. Each test undoes its changes, and the next one begins when all is healthy again."""
    yield shared
    shared.wait_ready()
    shared.wait_for(lambda: all(map(_is_well_informed, shared.sentinels)), 10, "every Sentinel to have looked again")


def _is_well_informed(sentinel: Process) -> bool:
    replicas = [_fields(reply) for reply in sentinel.command("SENTINEL", "REPLICAS", "mymaster")]
    return all(
        replica["slave-priority"] == "100"
        and int(replica["info-refresh"]) < 2500
        and int(replica["last-ok-ping-reply"]) < 2500
        for replica in replicas
    )


def _fields(reply: list[str]) -> dict[str, str]:
    return dict(zip(reply[::2], reply[1::2], strict=True))


def flags_of_peers(sentinel: Process) -> str:
    """The flags that a Sentinel gives the other Sentinels."""
    return " ".join(_fields(reply)["flags"] for reply in sentinel.command("SENTINEL", "SENTINELS", "mymaster"))


@contextlib.contextmanager
def setting(process: Process, **settings: object) -> Iterator[None]:
    """Change settings of a server as long as the `with` block lasts."""
    names = {name.replace("_", "-"): value for name, value in settings.items()}
    before = {name: _get(process, name) for name in names}
    for name, value in names.items():
        process.command("CONFIG", "SET", name, str(value))
    try:
        yield
    finally:
        for name, value in before.items():
            process.command("CONFIG", "SET", name, value)


def _get(process: Process, name: str) -> str:
    with process.client() as client:
        return str(client.config_get(name)[name])


def info(process: Process) -> dict[str, Any]:
    with process.client() as client:
        return dict(client.info("replication"))


def test_stopped_replica_is_reported_as_unreachable_and_ineligible(sick: Deployment) -> None:
    replica = sick.replicas()[0]
    replica.stop()
    try:
        sick.wait_for(
            lambda: all(
                "s_down" in " ".join(map(str, sentinel.command("SENTINEL", "REPLICAS", "mymaster")))
                for sentinel in sick.sentinels
            ),
            10,
            "every Sentinel to see it down",
        )
        result = look_at(sick, min_fit_replicas=2)
        assert wrong(result) == {"fit_replicas": "critical", "replica": "warning", "known_replicas": "warning"}
        assert f"1 of 2 replicas is eligible, 2 are required ({replica.address}: " in told(result, "fit_replicas")
        assert f"replica {replica.address} is not eligible: " in told(result, "replica")
        assert "it does not answer (Connection refused)" in told(result, "replica")
        assert "Start it" in told(result, "replica")
        assert f"replica {replica.address} does not answer, and the Sentinels still list it" in told(
            result, "known_replicas"
        )
        result = look_at(sick, "after")
        assert wrong(result)["nodes_reachable"] == "critical"
        assert f"node {replica.address}: Connection refused -> Start it" in told(result, "nodes_reachable")
    finally:
        replica.start()


def test_lagging_replica_is_reported_as_ineligible(sick: Deployment) -> None:
    replica = sick.replicas()[0]
    replica.command("CLIENT", "PAUSE", "60000", "WRITE")
    try:
        for number in range(3):
            sick.master().command("SET", f"key-{number}", "x" * 1_000_000)
        result = look_at(sick, max_lag_bytes=1_000_000, min_fit_replicas=2)
        assert wrong(result) == {"replica": "warning", "fit_replicas": "critical", "no_pause": "warning"}
        assert "bytes behind the master, 1000000 are allowed" in told(result, "replica")
        assert "Wait until it has caught up, or raise max_lag_bytes." in told(result, "replica")
        result = look_at(sick, "after")
        assert wrong(result) == {"replica_follows": "critical", "no_pause": "critical"}
        assert f"{replica.address} is stuck at offset" in told(result, "replica_follows")
    finally:
        replica.command("CLIENT", "UNPAUSE")


def test_replica_with_priority_zero_does_not_count_as_eligible(sick: Deployment) -> None:
    replica = sick.replicas()[0]
    with setting(replica, replica_priority=0):
        result = look_at(sick, min_fit_replicas=2)
        assert wrong(result) == {"fit_replicas": "critical"}
        assert f"{replica.address}: its replica-priority is 0" in told(result, "fit_replicas")
        assert "Set its replica-priority to more than 0" in told(result, "fit_replicas")
        assert wrong(look_at(sick)) == {}


def test_a_replica_cannot_log_in_to_the_master(sick: Deployment) -> None:
    replica = sick.replicas()[0]
    with setting(replica, masterauth="wrong"):
        replica.command("CLIENT", "KILL", "TYPE", "master")
        sick.wait_for(lambda: info(replica)["master_link_status"] == "down", 5, "its link to break")
        result = look_at(sick, min_fit_replicas=2)
        assert {"replica", "fit_replicas", "replication_login"} <= wrong(result).keys()
        assert "it has no link to" in told(result, "replica")
        assert "masterauth" in told(result, "replica")
        assert f"{replica.address} (a replica) would fail to replicate from a new master" in told(
            result, "replication_login"
        )
        result = look_at(sick, "after")
        assert wrong(result)["replica_follows"] == "critical"
        assert f"{replica.address} has no link to" in told(result, "replica_follows")


def test_replica_following_dead_address_is_reported_with_replicaof_remedy(sick: Deployment) -> None:
    replica, master = sick.replicas()[0], sick.master()
    replica.command("REPLICAOF", "127.0.0.1", "1")
    try:
        result = look_at(sick, min_fit_replicas=2)
        assert wrong(result)["fit_replicas"] == "critical"
        assert "it follows 127.0.0.1:1, not the master" in told(result, "replica")
        result = look_at(sick, "after")
        assert f"{replica.address} follows 127.0.0.1:1, not the master" in told(result, "replica_follows")
        assert f"REPLICAOF {master.host} {master.port}" in told(result, "replica_follows")
    finally:
        replica.command("REPLICAOF", master.host, str(master.port))


def test_replica_chained_behind_another_replica_is_reported(sick: Deployment) -> None:
    (one, other), master = sick.replicas(), sick.master()
    other.command("REPLICAOF", one.host, str(one.port))
    try:
        sick.wait_for(lambda: info(other)["master_link_status"] == "up", 10, "the chain to be up")
        result = look_at(sick, min_fit_replicas=2)
        assert wrong(result)["fit_replicas"] == "critical"
        assert f"it follows {one.address}, not the master" in told(result, "replica")
        result = look_at(sick, "after")
        assert {"replica_follows": "critical", "no_chain": "critical"}.items() <= wrong(result).items()
        assert f"{other.address} follows {one.address}, not the master" in told(result, "replica_follows")
        assert f"{other.address} is chained behind the replica {one.address}" in told(result, "no_chain")
    finally:
        other.command("REPLICAOF", master.host, str(master.port))


def test_a_sentinel_is_down_and_then_the_quorum_is_lost(sick: Deployment) -> None:
    first, second, third = sick.sentinels
    third.stop()
    try:
        sick.wait_for(
            lambda: all("s_down" in flags_of_peers(sentinel) for sentinel in (first, second)),
            10,
            "it to be called down",
        )
        result = look_at(sick)
        assert wrong(result) == {"sentinels_reachable": "critical", "known_sentinels": "warning"}
        said = f"2 of the 3 known Sentinels answer, 3 are required; Sentinel {third.address}"
        assert said in told(result, "sentinels_reachable")
        assert "set min_sentinels=2" in told(result, "sentinels_reachable")
        assert f"Sentinel {third.address} (at least one Sentinel has not heard from it for " in told(
            result, "known_sentinels"
        )
        assert "does not answer, and still counts" in told(result, "known_sentinels")
        assert "redis_ha.sentinel.forget" in told(result, "known_sentinels")
        second.stop()
        sick.wait_for(lambda: flags_of_peers(first).count("s_down") == 2, 10, "the quorum to be lost")
        result = look_at(sick, min_sentinels=1)
        assert {"sentinels_reachable": "warning", "quorum": "critical"}.items() <= wrong(result).items()
        assert f"Sentinel {first.address}: " in told(result, "quorum")
        assert "Start the Sentinels that are down" in told(result, "quorum")
    finally:
        for sentinel in (second, third):
            if not sentinel.alive:
                sentinel.start()
                sentinel.command("SENTINEL", "DEBUG", "info-period", "1000")


def test_sentinel_with_wrong_auth_pass_is_critical(sick: Deployment) -> None:
    """The Sentinel can no longer log in to any node. The other Sentinels and the module still reach it."""
    sentinel = sick.sentinels[1]
    sentinel.command("SENTINEL", "SET", "mymaster", "auth-pass", "wrong")
    try:
        sick.wait_for(lambda: "s_down" in row(sentinel)["flags"], 10, "it to see the master down")
        result = look_at(sick)
        assert wrong(result)["master_seen"] == "critical"
        assert f"Sentinel {sentinel.address} sees the master {sick.master().address} as " in told(result, "master_seen")
        assert f"Sentinel {sentinel.address} gets PING errors, and so probably cannot log in to the master" in told(
            result, "sentinel_links"
        )
        assert "SENTINEL SET mymaster auth-pass" in told(result, "master_seen")
    finally:
        sentinel.command("SENTINEL", "SET", "mymaster", "auth-pass", SENTINELS_PASSWORD)


def test_sentinel_unreachable_by_its_peers_is_critical(sick: Deployment) -> None:
    sentinel = sick.sentinels[1]
    for each in sick.sentinels:
        each.command("ACL", "SETUSER", "operator", "on", f">{OUR_PASSWORD}", "&*", "+@all")
    with sentinel.client() as client:
        client.execute_command("AUTH", "operator", OUR_PASSWORD)
        client.acl_setuser("default", enabled=False)
        client.client_kill_filter(_type="normal", skipme=True)
        try:
            others = [other for other in sick.sentinels if other is not sentinel]
            sick.wait_for(
                lambda: all("s_down" in flags_of_peers(other) for other in others), 10, "the others to see it down"
            )
            result = look_at(sick, sentinel_username="operator", sentinel_password=OUR_PASSWORD)
            assert wrong(result) == {"known_sentinels": "critical"}
            for other in others:
                said = f"Sentinel {other.address} does not reach Sentinel {sentinel.address} ("
                assert said in told(result, "known_sentinels")
            assert "Check the network between the two, and their passwords" in told(result, "known_sentinels")
        finally:
            client.acl_setuser("default", enabled=True, nopass=True)


def test_sentinel_in_tilt_is_critical(sick: Deployment) -> None:
    sentinel = sick.sentinels[2]
    # Two ticks are always further apart than one millisecond. So each tick lets TILT begin anew, until the trigger is put back.
    sentinel.command("SENTINEL", "DEBUG", "tilt-trigger", "1", "tilt-period", "1000")
    try:
        sick.wait_for(lambda: _is_in_tilt(sentinel), 10, "TILT")
        result = look_at(sick)
        assert wrong(result)["no_tilt"] == "critical"
        assert f"Sentinel {sentinel.address} is in TILT" in told(result, "no_tilt")
        assert "Wait 30 s: a Sentinel leaves TILT by itself" in told(result, "no_tilt")
    finally:
        sentinel.command("SENTINEL", "DEBUG", "tilt-trigger", "2000")
        sick.wait_for(lambda: not _is_in_tilt(sentinel), 10, "it to leave TILT")
        sentinel.command("SENTINEL", "DEBUG", "tilt-period", "30000")


def _is_in_tilt(sentinel: Process) -> bool:
    return bool(sentinel.command("INFO", "sentinel")["sentinel_tilt"])


def test_sentinel_reporting_different_master_is_critical(sick: Deployment) -> None:
    sentinel, master, replica = sick.sentinels[2], sick.master(), sick.replicas()[0]
    _monitor(sentinel, replica)
    sentinel.command("SENTINEL", "SET", "mymaster", "quorum", "1")
    try:
        result = look_at(sick)
        assert wrong(result)["sentinels_agree"] == "critical"
        assert f"{sentinel.address} reports {replica.address} with epoch 0" in told(result, "sentinels_agree")
        assert "never converge" in told(result, "sentinels_agree")
        assert wrong(result)["sentinel_settings"] == "warning"
        assert f"quorum is 2 at {sick.sentinels[0].address}" in told(result, "sentinel_settings")
        sentinel.command("SENTINEL", "REMOVE", "mymaster")
        assert f"Sentinel {sentinel.address} knows no master named 'mymaster', the others do" in told(
            look_at(sick), "sentinels_agree"
        )
    finally:
        _monitor(sentinel, master)


def _monitor(sentinel: Process, master: Process) -> None:
    if "mymaster" in sentinel.command("ROLE")[1]:
        sentinel.command("SENTINEL", "REMOVE", "mymaster")
    sentinel.command("SENTINEL", "MONITOR", "mymaster", master.host, str(master.port), "2")
    for option, value in (
        ("auth-user", "watcher"),
        ("auth-pass", SENTINELS_PASSWORD),
        ("down-after-milliseconds", "2000"),
        ("failover-timeout", "60000"),
    ):
        sentinel.command("SENTINEL", "SET", "mymaster", option, value)


def test_master_without_masterauth_is_critical(sick: Deployment) -> None:
    master = sick.master()
    with setting(master, masterauth=""):
        result = look_at(sick)
        assert wrong(result) == {"replication_login": "critical", "takeover_settings": "warning"}
        text = told(result, "replication_login")
        assert (
            f"{master.address} (the master) would fail to replicate from a new master because it has no masterauth"
            in text
        )
        assert "CONFIG SET masterauth" in text


def test_unsatisfiable_min_replicas_to_write_is_critical(sick: Deployment) -> None:
    one, other = sick.replicas()
    with setting(one, min_replicas_to_write=3), setting(other, min_replicas_to_write=3):
        result = look_at(sick)
        assert wrong(result) == {"min_replicas": "critical", "takeover_settings": "warning"}
        assert f"{one.address} demands 3 replicas and would have 2" in told(result, "min_replicas")
        assert "CONFIG SET min-replicas-to-write" in told(result, "min_replicas")
    with setting(sick.master(), min_replicas_to_write=3):
        result = look_at(sick, "after")
        assert wrong(result) == {"min_replicas": "critical"}
        assert "refuses writes: 2 of the 3 replicas" in told(result, "min_replicas")


def test_write_block_and_replica_priority_left_by_interrupted_run_are_reported(sick: Deployment) -> None:
    master, replica = sick.master(), sick.replicas()[0]
    with (
        setting(master, min_replicas_to_write=2_000_000_001, min_replicas_max_lag=1_000_000_010),
        setting(replica, replica_priority=1_000_000_090),
    ):
        for phase, status in (("before", "warning"), ("after", "critical")):
            result = look_at(sick, phase)
            # Behind its fence the master has min-replicas-to-write 1, and the replicas have 0.
            differs = {"takeover_settings": "warning"} if phase == "before" else {}
            assert wrong(result) == {"no_fence": status, "no_steering": status, **differs}
            assert (
                f"{master.address} refuses writes, because a run has raised min-replicas-to-write, and was interrupted or is still going"
                in told(result, "no_fence")
            )
            assert "redis_ha.sentinel.failover" in told(result, "no_fence")
            assert "CONFIG SET min-replicas-to-write 1" in told(result, "no_fence")
            assert f"{replica.address} has a temporary replica-priority" in told(result, "no_steering")
            assert "CONFIG SET replica-priority 90" in told(result, "no_steering")


def test_client_pause_on_master_is_detected_with_pfcount_or_client_list_permission(sick: Deployment) -> None:
    """The module notices the pause in a way that its user is permitted: its own command is held up, or a command of a Sentinel is."""
    master = sick.master()
    for sentinel in sick.sentinels:
        # A pause also holds up the commands of the Sentinels. They would soon call the master down.
        sentinel.command("SENTINEL", "SET", "mymaster", "down-after-milliseconds", "60000")
    for node in sick.nodes():
        node.command("ACL", "SETUSER", "modest", "on", f">{OUR_PASSWORD}", "~*", "+@all", "-client|list")
    try:
        master.command("CLIENT", "PAUSE", "60000", "WRITE")
        result = look_at(sick, redis_username="modest")
        assert f"writes are paused on {master.address}: it answers PING, but PFCOUNT" in told(result, "no_pause")
        for node in sick.nodes():
            node.command("ACL", "SETUSER", "modest", "+client|list", "-pfcount")
        sick.wait_for(lambda: _publish_waits(master), 5, "Sentinel's hello to be held")
        result = look_at(sick, redis_username="modest")
        assert wrong(result)["no_pause"] == "warning"
        evidence = "CLIENT LIST shows a blocked PUBLISH from sentinel-"
        assert f"writes are paused on {master.address}: {evidence}" in told(result, "no_pause")
        for node in sick.nodes():
            node.command("ACL", "SETUSER", "modest", "-client|list")
        result = look_at(sick, redis_username="modest")
        assert told(result, "no_pause").startswith("not known: ")
        assert master.address in told(result, "no_pause")
    finally:
        master.command("CLIENT", "UNPAUSE")
        for node in sick.nodes():
            node.command("ACL", "DELUSER", "modest")
        for sentinel in sick.sentinels:
            sentinel.command("SENTINEL", "SET", "mymaster", "down-after-milliseconds", "2000")


def _publish_waits(node: Process) -> bool:
    with node.client() as client:
        return any("b" in row["flags"] and row["cmd"] == "publish" for row in client.client_list())


def test_missing_acl_permissions_of_module_and_sentinel_users_are_critical(sick: Deployment) -> None:
    master, replica = sick.master(), sick.replicas()[0]
    for node in sick.nodes():
        node.command("ACL", "SETUSER", "modest", "on", f">{OUR_PASSWORD}", "~*", "&*", "+@all", "-client|pause")
    replica.command("ACL", "SETUSER", "watcher", "-slaveof", "-config|rewrite")
    try:
        result = look_at(sick, redis_username="modest")
        assert wrong(result) == {
            "node_permissions": "critical",
            "sentinel_user": "critical",
            "takeover_users": "warning",
        }
        assert f"the master {master.address} refuses CLIENT PAUSE" in told(result, "node_permissions")
        assert "docs/reference/permissions.md" in told(result, "node_permissions")
        text = told(result, "sentinel_user")
        assert f"on {replica.address} the user watcher of the Sentinels may not send SLAVEOF, CONFIG REWRITE" in text
        assert "ACL SETUSER watcher +slaveof +config|rewrite" in text
    finally:
        replica.command("ACL", "SETUSER", "watcher", "+slaveof", "+config|rewrite")
        for node in sick.nodes():
            node.command("ACL", "DELUSER", "modest")


def test_down_after_milliseconds_below_2000_causes_warning(sick: Deployment) -> None:
    sentinel = sick.sentinels[0]
    sentinel.command("SENTINEL", "SET", "mymaster", "down-after-milliseconds", "1900")
    try:
        result = look_at(sick)
        assert wrong(result) == {"pause_budget": "warning", "sentinel_settings": "warning"}
        assert "Raise down-after-milliseconds to 2000 or more" in told(result, "pause_budget")
    finally:
        sentinel.command("SENTINEL", "SET", "mymaster", "down-after-milliseconds", "2000")


def test_check_config_writable_finds_unwritable_files_except_in_check_mode(sick: Deployment) -> None:
    """The module lets servers rewrite their files only on request, and never in check mode."""
    sentinel = sick.sentinels[0]
    with file_replaced_by_a_folder(sentinel):
        assert told(look_at(sick, check_config_writable=True, check_mode=True), "sentinel_config_writable") == ""
        assert wrong(look_at(sick, check_config_writable=True)) == {"sentinel_config_writable": "critical"}
    for node in (sick.master(), sick.replicas()[0]):
        with file_replaced_by_a_folder(node):
            assert told(look_at(sick, check_config_writable=True, check_mode=True), "node_config_writable") == ""
            result = look_at(sick, check_config_writable=True)
            assert wrong(result) == {"node_config_writable": "critical"}
            assert f"{node.address} did not confirm that it can save its configuration: ERR" in told(
                result, "node_config_writable"
            )


def test_health_check_retries_until_transient_problem_clears(sick: Deployment) -> None:
    replica = sick.replicas()[0]
    replica.command("CLIENT", "PAUSE", "2500", "WRITE")
    began_s = time.monotonic()
    assert wrong(look_at(sick, "after", patience=30)) == {}
    assert 1.0 < time.monotonic() - began_s < 20 * slowdown_factor()


# ---- SENTINEL FAILOVER alone -----------------------------------------------------------------------------------------


def test_plain_sentinel_failover_is_reported_as_in_progress_then_as_split_brain() -> None:
    """Somebody sends only SENTINEL FAILOVER. While it goes on, the module warns of it. Afterwards the old master still reports the role master."""
    with Deployment(sentinels=3, replicas=2) as deployment:
        before = look(deployment)
        old = deployment.master()
        for replica in deployment.replicas():
            replica.pause()
        deployment.sentinels[0].command("SENTINEL", "FAILOVER", "mymaster")
        result = look(deployment, connect_timeout=0.3)
        assert wrong(result)["no_failover"] == "warning"
        assert "redis_ha.sentinel.failover waits for this failover" in told(result, "no_failover")
        assert wrong(result)["fit_replicas"] == "warning"
        for node in deployment.nodes():
            if node is not old:
                node.resume()
        deployment.wait_for(
            lambda: (
                {
                    sentinel.command("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster")[1]
                    for sentinel in deployment.sentinels
                }
                - {str(old.port)}
            ),
            20,
            "the Sentinels to name the new one",
        )
        result = look(deployment, "after", baseline=before["snapshot"])
        assert {"one_master": "critical", "old_master": "critical"}.items() <= wrong(result).items()
        assert "Two nodes are masters" in told(result, "one_master")
        assert f"the old master {old.address} still reports the role master" in told(result, "old_master")


# ---- what it refuses -------------------------------------------------------------------------------------------------


def test_health_check_fails_on_bad_input_or_sentinel_errors_but_not_on_node_errors(shared: Deployment) -> None:
    def error(**options: Any) -> tuple[str, str]:
        result = run_module(
            "health_check",
            **{
                "sentinels": shared.sentinel_addresses,
                "master_name": "mymaster",
                "redis_password": OUR_PASSWORD,
                "patience": 0,
                **options,
            },
        )
        assert result["failed"], str(result)
        assert result["remedy"]
        failing = {name: entry for name, entry in DOCUMENTED.items() if entry["returned"] == "when the task fails"}
        extra = {
            name: value for name, value in result.items() if name not in ("changed", "failed", "msg", "invocation")
        }
        assert return_doc_mismatches(extra, failing) == []
        return result["error"], result["msg"]

    assert error(master_name="other")[0] == "master_unknown"
    assert error(sentinels=["127.0.0.1:1"])[0] == "sentinel_unreachable"
    assert error(baseline={"nonsense": True})[0] == "option_invalid"
    assert error(sentinels=[shared.master().address])[0] == "sentinel_auth"
    # Without their password the nodes cannot be asked. The module reports that as a finding, and does not fail.
    result = look(shared)
    assert {"master_role", "fit_replicas"} <= wrong(result).keys()
    assert "redis_password" in told(result, "master_role")
