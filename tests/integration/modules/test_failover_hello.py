# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""How the Sentinels hear of a new master: from the module, or from the leading Sentinel where the module cannot tell them."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest
import redis

from lab import Deployment, Process
from lab.clients.recorder import Recorder
from lab.machine_load import slowdown_factor
from lab.runners.modules import RunningModule, run_module
from lab.runners.remedies import repoint_sentinel
from lab.servers.binaries import find_server, specs_to_test
from lab.servers.host_names import with_hosts_file

MOST_BY_SENTINEL_S = 4.0
"""How long writes may stand still where Sentinel promotes. On an idle machine it is 1.2 s."""


def fail_over(deployment: Deployment, **options: Any) -> dict[str, Any]:
    return run_module("failover", **{"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", **options})


@contextmanager
def load(deployment: Deployment) -> Iterator[Recorder]:
    """Let applications write as long as the `with` block lasts. Afterwards the recorder has the recording of their writes."""
    nodes = [node.address for node in deployment.nodes()]
    with Recorder(deployment.sentinel_addresses, "mymaster", nodes=nodes) as recorder:
        recorder.wait_for_writes(300)
        yield recorder
        recorder.wait_for_writes(300)
        recorder.finish(deployment.master().address)


def names(sentinel: Process, node: Process) -> bool:
    return bool(sentinel.command("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster") == [node.host, str(node.port)])


def assert_all_name_the_master(deployment: Deployment) -> None:
    master = deployment.master()
    assert all(names(sentinel, master) for sentinel in deployment.sentinels)
    others = len(deployment.sentinels) - 1
    for sentinel in deployment.sentinels:
        reply = sentinel.command("SENTINEL", "MASTER", "mymaster")
        row = dict(zip(reply[::2], reply[1::2], strict=True))
        assert row["num-other-sentinels"] == str(others), "nobody was entered as a new Sentinel"


def mute(deployment: Deployment, *sentinels: Process) -> dict[str, str]:
    """Make a user that may do all but PUBLISH on these Sentinels. Returns the options with which the module logs in as this user."""
    for sentinel in deployment.sentinels:
        rule = ["-publish"] if sentinel in sentinels else []
        sentinel.command("ACL", "SETUSER", "ours", "on", ">ours", "+@all", "allchannels", "~*", *rule)
    return {"sentinel_username": "ours", "sentinel_password": "ours"}


def test_promotion_is_left_to_sentinel_when_there_is_only_one_sentinel() -> None:
    with Deployment(replicas=2, sentinels=1) as deployment:
        with load(deployment) as recorder:
            result = fail_over(deployment)
        assert (result["outcome"], result["lossless"], result["promotion"]) == ("switched", True, "sentinel"), str(
            result
        )
        assert deployment.sentinel_addresses[0] in result["promotion_reason"]
        assert recorder.recording.writes_lost == 0
        assert recorder.stopped_s(result) < MOST_BY_SENTINEL_S * slowdown_factor()
        refused = fail_over(deployment, promotion="program")
        assert (refused["outcome"], refused["error"]) == ("refused", "news_closed"), str(refused)


def test_promotion_is_left_to_sentinel_when_all_sentinels_deny_publish() -> None:
    with Deployment(replicas=2, sentinels=3) as deployment:
        login = mute(deployment, *deployment.sentinels)
        refused = fail_over(deployment, promotion="program", **login)
        assert (refused["outcome"], refused["error"], refused["changed"]) == ("refused", "news_closed", False)
        assert any(address in refused["msg"] for address in deployment.sentinel_addresses)
        with load(deployment) as recorder:
            result = fail_over(deployment, **login)
        assert (result["outcome"], result["lossless"], result["promotion"]) == ("switched", True, "sentinel"), str(
            result
        )
        assert (recorder.recording.writes_lost, recorder.recording.unknown) == (0, 0)
        assert_all_name_the_master(deployment)


@pytest.mark.parametrize("number", [0, 2])
def test_promotion_is_left_to_sentinel_when_one_sentinel_denies_publish(number: int) -> None:
    """A Sentinel that does not learn that the epoch is taken could begin a failover of the same epoch. So Sentinel promotes."""
    with Deployment(replicas=2, sentinels=3) as deployment:
        muted = deployment.sentinels[number]
        login = mute(deployment, muted)
        refused = fail_over(deployment, promotion="program", **login)
        assert (refused["outcome"], refused["error"], refused["changed"]) == ("refused", "news_closed", False)
        with load(deployment) as recorder:
            result = fail_over(deployment, **login)
        assert (result["outcome"], result["lossless"], result["promotion"]) == ("switched", True, "sentinel"), str(
            result
        )
        assert muted.address in result["promotion_reason"]
        assert (recorder.recording.writes_lost, recorder.recording.unknown) == (0, 0)
        assert recorder.stopped_s(result) < MOST_BY_SENTINEL_S * slowdown_factor()
        assert_all_name_the_master(deployment)


@pytest.mark.parametrize("promotion", ["auto", pytest.param("program", marks=pytest.mark.timed)])
def test_client_reconfig_script_gets_leader_role_only_when_sentinel_promotes(tmp_path: Path, promotion: str) -> None:
    script, calls = tmp_path / "reconfig.sh", tmp_path / "calls"
    # Sentinel's arguments: name, role, state, from address, to address.
    script.write_text(f'#!/bin/sh\necho "$@" >> {calls}\n')
    script.chmod(0o755)
    with Deployment(
        replicas=2, sentinels=3, sentinel_master_config=[f"sentinel client-reconfig-script {{name}} {script}"]
    ) as deployment:
        with load(deployment) as recorder:
            result = fail_over(deployment, promotion=promotion)
        by = "sentinel" if promotion == "auto" else "program"
        assert (result["outcome"], result["lossless"], result["promotion"]) == ("switched", True, by), str(result)
        master = deployment.master()
        wanted = f" {master.host} {master.port}"
        deployment.wait_for(
            lambda: calls.exists() and calls.read_text().count(wanted) >= len(deployment.sentinels),
            30,
            "every Sentinel to call its script",
        )
    assert ("client-reconfig-script" in result["promotion_reason"]) == (by == "sentinel")
    roles = {line.split()[1] for line in calls.read_text().splitlines()}
    assert ("leader" in roles) == (by == "sentinel")
    assert recorder.recording.writes_lost == 0


@contextmanager
def mixed(older: str, newer: str, leads: str) -> Iterator[Deployment]:
    """A deployment whose Sentinels are in the middle of an upgrade. `leads` says whether the first Sentinel is an older or a newer one."""
    with Deployment("redis-7.0", sentinel_server=older, replicas=2, sentinels=3) as deployment:
        upgraded = deployment.sentinels[:2] if leads == "newer" else deployment.sentinels[1:]
        for sentinel in upgraded:
            sentinel.restart(find_server(newer))
            if older == "redis-6.0":
                # Redis 6.0 knows no channels. With its file, the user default of a newer version may use none.
                sentinel.command("ACL", "SETUSER", "default", "allchannels")
        deployment.wait_ready()
        yield deployment


@pytest.mark.parametrize(("older", "newer"), [("redis-6.0", "redis-7.0"), ("redis-7.0", "valkey-9.1")])
@pytest.mark.parametrize("leads", ["older", "newer"])
@pytest.mark.timed
def test_switchover_is_lossless_with_mixed_sentinel_versions(older: str, newer: str, leads: str) -> None:
    with mixed(older, newer, leads) as deployment:
        with load(deployment) as recorder:
            result = fail_over(deployment)
        assert (result["outcome"], result["lossless"], result["promotion"]) == ("switched", True, "program"), str(
            result
        )
        assert result["leader"] == deployment.sentinel_addresses[0]
        assert not [entry for entry in result["timeline"] if entry["kind"] == "announce_failed"]
        assert (recorder.recording.writes_lost, recorder.recording.unknown) == (0, 0)
        assert_all_name_the_master(deployment)


def test_promotion_is_left_to_sentinel_when_upgraded_acl_user_has_no_channels() -> None:
    """Redis 6.0 writes its users into the file without channels. Redis 7.0 reads them as users that may use no channel."""
    with mixed("redis-6.0", "redis-7.0", "newer") as deployment:
        first = deployment.sentinels[0]
        first.command("ACL", "SETUSER", "default", "resetchannels")
        with load(deployment) as recorder:
            result = fail_over(deployment)
        assert (result["outcome"], result["lossless"], result["promotion"]) == ("switched", True, "sentinel"), str(
            result
        )
        assert first.address in result["promotion_reason"]
        assert (recorder.recording.writes_lost, recorder.recording.unknown) == (0, 0)
        assert_all_name_the_master(deployment)


NAMES = ("db-0.example", "db-1.example", "db-2.example")
MOST_IN_VAIN_MS = 10_000
"""How long a run may take where one Sentinel never names the new master. The run must not wait for it until its `timeout` of two minutes."""
SERVERS = specs_to_test("redis-7.0")
"""The versions to test. All of them look up a name after they have taken the epoch, so one is enough."""


def write_until_refused(node: Process) -> int:
    """Write rising numbers to a node until it is no longer a master. Returns the last number that it acknowledged."""
    number = 0
    with node.client() as client:
        while True:
            try:
                client.set("written", number + 1)
            except redis.ReadOnlyError:
                return number
            number += 1


@pytest.mark.parametrize("server", SERVERS)
def test_switchover_is_incomplete_when_one_sentinel_cannot_resolve_new_master(server: str, tmp_path: Path) -> None:
    hosts, hosts_of_one = tmp_path / "all", tmp_path / "one"
    for file in (hosts, hosts_of_one):
        file.write_text("".join(f"127.0.0.1 {host}\n" for host in ("localhost", *NAMES)))
    everybody, one = (with_hosts_file(find_server(server), file) for file in (hosts, hosts_of_one))
    with Deployment(
        everybody,
        node_config=lambda place: [f"replica-announce-ip {NAMES[place.index]}"] if place.index else [],
        sentinel_config=["sentinel resolve-hostnames yes", "sentinel announce-hostnames yes"],
    ) as deployment:
        unresolving, old = deployment.sentinels[2], deployment.master()
        unresolving.restart(one)
        deployment.wait_ready()
        hosts_of_one.write_text("127.0.0.1 localhost\n")
        options: dict[str, Any] = {"address_map": dict.fromkeys(NAMES, "127.0.0.1")}
        with RunningModule(
            "failover", sentinels=deployment.sentinel_addresses, master_name="mymaster", **options
        ) as running:
            acknowledged = write_until_refused(old)
            result = running.result()
        assert deployment.master().command("GET", "written") == str(acknowledged)
        assert (result["outcome"], result["error"], result["lossless"]) == ("incomplete", "left_to_do", True), str(
            result
        )
        new = result["new_master"]["host"]
        assert new in NAMES
        assert result["msg"].count(f"Sentinel {unresolving.address}") == 1
        assert f"its host probably cannot resolve {new}" in result["msg"]
        assert not [other for other in deployment.sentinels[:2] if other.address in result["msg"]]
        assert result["timeline"][-1]["at_ms"] < MOST_IN_VAIN_MS * slowdown_factor()
        # This Sentinel still reports the old master, and the next run says why.
        assert names(unresolving, old)
        refused = fail_over(deployment, **options)
        assert (refused["outcome"], refused["error"]) == ("refused", "sentinels_disagree")
        assert f"its host probably cannot resolve {new}" in refused["remedy"]
        # The advice of the remedy helps.
        hosts_of_one.write_text(hosts.read_text())
        repoint_sentinel(refused["remedy"], unresolving)
        deployment.wait_ready()


@pytest.mark.timed
def test_min_sentinels_allows_switchover_with_two_of_five_sentinels_unreachable() -> None:
    with Deployment(replicas=2, sentinels=5) as deployment:
        deployment.ask_every_second()
        silent = deployment.sentinels[3:]
        for sentinel in silent:
            sentinel.pause()
        answering = {"sentinels": deployment.sentinel_addresses[:3]}
        assert fail_over(deployment, **answering)["error"] == "sentinels_missing"
        with load(deployment) as recorder:
            result = fail_over(deployment, min_sentinels=3, **answering)
        assert (result["outcome"], result["lossless"], result["promotion"]) == ("switched", True, "program"), str(
            result
        )
        assert all(sentinel.address in " ".join(result["notes"]) for sentinel in silent)
        assert (recorder.recording.writes_lost, recorder.recording.unknown) == (0, 0)
        for sentinel in silent:
            sentinel.resume()
        master = deployment.master()
        deployment.wait_for(
            lambda: all(names(sentinel, master) for sentinel in silent), 20, "those that were silent to hear of it"
        )
        deployment.wait_ready()
        assert_all_name_the_master(deployment)


def test_sentinel_restored_from_old_config_learns_new_master_after_switchover() -> None:
    """The Sentinel was restored from an old file, so its epoch is lower than that of the others."""
    with Deployment(replicas=2, sentinels=3) as deployment:
        deployment.ask_every_second()
        first = deployment.sentinels[0]
        old_file = first.config_path.read_text()
        assert fail_over(deployment)["outcome"] == "switched"
        deployment.wait_ready()
        assert fail_over(deployment, expected_master=deployment.master().address)["outcome"] == "switched"
        deployment.wait_ready()
        first.stop()
        first.config_path.write_text(old_file)
        first.start()
        deployment.ask_every_second()
        deployment.wait_ready()
        with load(deployment) as recorder:
            result = fail_over(deployment)
        assert (result["outcome"], result["lossless"]) == ("switched", True), str(result)
        assert (recorder.recording.writes_lost, recorder.recording.unknown) == (0, 0)
        assert_all_name_the_master(deployment)
