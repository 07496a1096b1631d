# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Replicas name their master by a host name that only the servers can resolve, as under Docker Compose."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest

from lab import Deployment
from lab.runners.inventories import list_inventory, write_inventory_source
from lab.runners.modules import run_module
from lab.runners.playbooks import Workspace
from lab.runners.remedies import follow_remedy, unexpected_checks
from lab.servers.binaries import find_server, specs_to_test
from lab.servers.deployment import ServerPlacement
from lab.servers.host_names import with_hosts_file
from lab.servers.ports import PortReservation
from lab.servers.process import Process, ServerLogin

SERVERS = specs_to_test("redis-6.2", "redis-8.2", "valkey-9.1")
HOSTS = ("127.0.0.2", "127.0.0.3", "127.0.0.4")
NAMES = ("redis-master.invalid", "redis-1.invalid", "redis-2.invalid")


@contextmanager
def by_name(folder: Path, server: str = "redis-7.0", *, announce: bool = False, **options: Any) -> Iterator[Deployment]:
    """Start a deployment with one key. With `announce`, the replicas also announce themselves by name."""
    hosts = folder / "hosts"
    hosts.write_text("".join(f"{host} {name}\n" for host, name in zip(HOSTS, NAMES, strict=True)))
    ports = []

    def config(place: ServerPlacement) -> list[str]:
        ports.append(place.port)
        announced = [f"replica-announce-ip {NAMES[place.index]}"] if announce else []
        # The tests move the master between the first two nodes, also if Sentinel is faster than the module.
        priority = f"replica-priority {100 * place.index}"
        return [f"replicaof {NAMES[0]} {ports[0]}", priority, *announced] if place.index else []

    options.setdefault("sentinel_config", ["sentinel resolve-hostnames yes"])
    with Deployment(
        with_hosts_file(find_server(server), hosts), host=HOSTS, node_config=config, **options
    ) as deployment:
        deployment.ask_every_second()
        deployment.master().command("SET", "key", "kept")
        deployment.wait_for(lambda: all(it.command("GET", "key") for it in deployment.nodes()), 20, "the key")
        yield deployment


def run(deployment: Deployment, module: str, **options: Any) -> dict[str, Any]:
    name = {} if module in ("status_info", "drain") else {"master_name": "mymaster"}
    return run_module(module, **{"sentinels": deployment.sentinel_addresses, **name, **options})


def succeed(deployment: Deployment, module: str, **options: Any) -> dict[str, Any]:
    result = run(deployment, module, **options)
    assert not result.get("failed"), result["msg"]
    return result


def switch(deployment: Deployment, target: Process, **options: Any) -> None:
    result = succeed(deployment, "failover", **{"target": target.address, **options})
    assert (result["outcome"], result["lossless"]) == ("switched", True)
    assert deployment.master() is target
    assert target.command("GET", "key") == "kept"


@pytest.mark.parametrize("announce", [False, True])
@pytest.mark.parametrize("server", SERVERS)
def test_modules_need_no_extra_options_when_only_servers_resolve_master_hostname(
    server: str, announce: bool, tmp_path: Path
) -> None:
    with by_name(tmp_path, server, announce=announce) as deployment:
        a, b, _c = deployment.nodes()
        assert b.command("ROLE")[1] == NAMES[0]
        succeed(deployment, "status_info", fail_on="warning")
        before = succeed(deployment, "health_check")
        assert unexpected_checks(before["checks"]) == []
        assert unexpected_checks(succeed(deployment, "health_check", phase="after")["checks"]) == []
        assert len(before["snapshot"]["nodes"]) == 3
        succeed(deployment, "wait_for_replicas", timeout=20)
        assert not succeed(deployment, "recover")["changed"]
        assert succeed(deployment, "drain", hosts=[a.host], check_mode=True)["counts"] == {"planned": 1}
        switch(deployment, b)
        switch(deployment, a)


def test_inventory_lists_replicas_announcing_hostnames_only_once(workspace: Workspace, tmp_path: Path) -> None:
    with by_name(tmp_path, announce=True) as deployment:
        found = list_inventory(
            workspace, write_inventory_source(tmp_path, {"sentinels": deployment.sentinel_addresses}), {}
        )
    assert (found.groups["redis_replicas"], found.warnings) == (set(HOSTS[1:]), "")


def findings(deployment: Deployment, **options: Any) -> dict[str, dict[str, Any]]:
    return {it["name"]: it for it in run(deployment, "status_info", **options)["masters"]["mymaster"]["findings"]}


def is_linked(node: Process) -> bool:
    return bool(node.command("ROLE")[3] == "connected")


def test_replica_is_seen_as_foreign_or_chained_when_master_hostname_points_elsewhere(tmp_path: Path) -> None:
    with by_name(tmp_path, failover_timeout_ms=600_000) as deployment:
        a, b, c = deployment.nodes()
        # The name now leads to another server on the master's port. B keeps its connection to the master.
        host = "127.0.0.5"
        (tmp_path / "hosts").write_text(f"{host} {NAMES[0]}\n")
        config = f'bind {host}\nbind-source-addr {host}\nport {a.port}\nprotected-mode no\nsave ""\ndir {tmp_path}\n'
        config += "repl-diskless-sync no\n"
        other = Process(
            find_server("redis-7.0"), "node", "other", host, a.port, tmp_path, config, ServerLogin(None, None, None)
        )
        other.start()
        try:
            c.command("CLIENT", "KILL", "TYPE", "master")
            deployment.wait_for(lambda: is_linked(c), 30, "C to follow the other server")
            refused = run(deployment, "failover", check_mode=True)
            assert refused["error"] == "foreign_node"
            assert f"another deployment: {c.address} follows {NAMES[0]}" in refused["msg"]
            assert b.address not in refused["msg"]

            other.command("REPLICAOF", a.host, a.port)
            deployment.wait_for(lambda: is_linked(c) and c.command("GET", "key"), 30, "the chain")
            deployment.wait_for(
                lambda: run(deployment, "failover", target=b.address, check_mode=True)["outcome"] == "planned",
                30,
                "a plan",
            )
            refused = run(deployment, "failover", target=c.address, check_mode=True)
            assert f"follows {other.address}, not the master" in refused["msg"]
        finally:
            other.kill()


@pytest.mark.parametrize("server", SERVERS)
def test_recover_replaces_dead_master_that_replicas_follow_by_hostname(server: str, tmp_path: Path) -> None:
    with by_name(tmp_path, server) as deployment:
        # With this quorum the Sentinels never fail over by themselves.
        for sentinel in deployment.sentinels:
            sentinel.command("SENTINEL", "SET", "mymaster", "quorum", 4)
        a, b, c = deployment.nodes()
        a.kill()
        deployment.wait_for(
            lambda: run(deployment, "status_info")["masters"]["mymaster"]["state"]["name"] == "master_dead", 30, "death"
        )
        assert not re.search("another deployment|not the master|cannot resolve", str(findings(deployment)))
        result = succeed(deployment, "recover", target=b.address)
        assert deployment.master() is b
        assert NAMES[0] not in result["msg"]
        deployment.wait_for(lambda: is_linked(c), 30, "C to follow B")
        assert [it.command("GET", "key") for it in (b, c)] == ["kept", "kept"]


def test_recover_promotes_replica_when_master_followed_by_hostname_restarts_empty(tmp_path: Path) -> None:
    with by_name(tmp_path, down_after_ms=60_000) as deployment:
        a, b, c = deployment.nodes()
        a.config_path.write_text(f"{a.config_path.read_text()}repl-diskless-sync yes\nrepl-diskless-sync-delay 300\n")
        a.come_back_empty()
        found = str(findings(deployment))
        assert "has restarted" in found
        assert "another deployment" not in found
        succeed(deployment, "recover")
        assert deployment.master() in (b, c)
        assert deployment.master().command("GET", "key") == "kept"


def test_controller_reaching_only_one_sentinel_gets_one_root_cause_and_address_map_hint(tmp_path: Path) -> None:
    ports = PortReservation(("127.0.0.1",))
    with by_name(tmp_path) as deployment:
        given = deployment.sentinel_addresses[:1]
        hidden = [it for it in deployment.addresses if it not in given]
        # Nothing listens on the reserved ports.
        outside = {"sentinels": given, "address_map": {it: f"127.0.0.1:{ports.take(None)}" for it in hidden}}
        found, refused = findings(deployment, **outside), run(deployment, "failover", **outside)
        ports.release()
        (cause,) = [it for it in found.values() if not it.get("caused_by")]
        assert not re.search("another deployment|Attach more|empty it", str(found))
        for text in (cause["detail"], refused["msg"]):
            assert re.match("Sentinel reaches the nodes .*, but this host does not", text)
        assert "delegate_to" in cause["remedy"]
        keys = [entry.removesuffix("=HOST:PORT") for entry in cause["remedy"].partition("address_map=")[2].split(",")]
        assert sorted(keys) == sorted(hidden)
        completed = ",".join(f"{key}={key}" for key in keys)
        switch(deployment, deployment.replicas()[0], sentinels=given, address_map=completed)


@pytest.mark.parametrize("server", SERVERS)
@pytest.mark.parametrize(
    "names", [NAMES[1:], NAMES[2:], ("localhost",)], ids=["both replicas", "one replica", "name that resolves here"]
)
def test_remedy_for_replica_that_announces_a_name_turns_on_resolve_hostnames(
    names: tuple[str, ...], server: str, tmp_path: Path
) -> None:
    hosts = tmp_path / "hosts"
    hosts.write_text("".join(f"127.0.0.1 {name}\n" for name in names))
    with Deployment(with_hosts_file(find_server(server), hosts)) as deployment:
        deployment.ask_every_second()
        master, replicas = deployment.master(), deployment.nodes()[-len(names) :]
        master.command("SET", "key", "kept")
        for replica, name in zip(replicas, names, strict=True):
            replica.command("CONFIG", "SET", "replica-announce-ip", name)
            replica.command("CLIENT", "KILL", "TYPE", "master")
        deployment.wait_for(lambda: set(names) <= {row[0] for row in master.command("ROLE")[2]}, 30, "the names")
        for sentinel in deployment.sentinels:
            sentinel.command("SENTINEL", "RESET", "mymaster")
        deployment.wait_for(
            lambda: (
                list(map(len, listed_hosts(deployment))) == [2 - len(names)] * 3
                and "known_sentinels" not in findings(deployment)
                and "quorum" not in findings(deployment)
            ),
            40,
            "the Sentinels to meet again",
        )

        command = "SENTINEL CONFIG SET resolve-hostnames yes"
        refused = run(deployment, "failover", target=replicas[-1].address, check_mode=True)
        remedies = [it["remedy"] for it in findings(deployment).values() if names[-1] in it["detail"]]
        assert remedies
        for remedy in (refused["remedy"], *remedies):
            assert command in remedy
            assert "replica-announced yes" not in remedy
        for sentinel in deployment.sentinels:
            sentinel.command(*command.split())
        deployment.wait_ready()
        switch(deployment, replicas[-1])


# ---- Sentinel reports the master by name, and the master does not announce that name ----

MAP = {"address_map": {NAMES[0]: HOSTS[0]}}


@contextmanager
def monitored_by_name(folder: Path, server: str) -> Iterator[Deployment]:
    lines = ["sentinel resolve-hostnames yes", "sentinel announce-hostnames yes"]
    with by_name(folder, server, sentinel_config=lines) as deployment:
        for sentinel in deployment.sentinels:
            sentinel.stop()
            text = sentinel.config_path.read_text()
            sentinel.config_path.write_text(
                text.replace(f"monitor mymaster {HOSTS[0]}", f"monitor mymaster {NAMES[0]}")
            )
            sentinel.start()
        deployment.ask_every_second()
        deployment.wait_ready()
        yield deployment


def listed_hosts(deployment: Deployment) -> list[list[str]]:
    """The hosts of the replicas that each Sentinel has reached."""
    tables = [it.command("SENTINEL", "REPLICAS", "mymaster") for it in deployment.sentinels]
    rows = [[dict(zip(row[::2], row[1::2], strict=True)) for row in table] for table in tables]
    return [sorted(it["ip"] for it in table if it["runid"] and it["flags"] == "slave") for table in rows]


@pytest.mark.parametrize("server", SERVERS)
def test_remedy_for_unannounced_master_hostname_makes_switchover_and_failback_work(server: str, tmp_path: Path) -> None:
    with monitored_by_name(tmp_path, server) as deployment:
        a, b, _c = deployment.nodes()
        (finding,) = unexpected_checks(run(deployment, "health_check", **MAP)["checks"])
        assert (finding["name"], finding["status"]) == ("announced_name", "critical")
        refused = run(deployment, "failover", **MAP)
        assert (refused["outcome"], refused["error"]) == ("refused", "announced_name")
        assert (
            run(deployment, "drain", hosts=[NAMES[0]], check_mode=True, **MAP)["masters"][0]["error"]
            == "announced_name"
        )
        assert succeed(deployment, "failover", target=a.address, **MAP)["outcome"] == "unchanged"
        assert finding["detail"] in succeed(deployment, "status_info", fail_on="warning", **MAP)["msg"]
        follow_remedy(refused["remedy"], a)
        assert findings(deployment, **MAP) == {}
        switch(deployment, b, **MAP)
        assert sorted(row[0] for row in b.command("ROLE")[2]) == [HOSTS[2], NAMES[0]]
        switch(deployment, a, **MAP)


def test_master_with_unannounced_unresolvable_hostname_is_refused_after_the_address_map_hint(tmp_path: Path) -> None:
    with monitored_by_name(tmp_path, "redis-7.0") as deployment:
        a, *replicas = deployment.nodes()
        refused = run(deployment, "failover", check_mode=True)
        assert refused["remedy"].endswith(f"address_map={NAMES[0]}:{a.port}=HOST:PORT"), refused["msg"]
        address_map = refused["remedy"].rpartition("address_map=")[2].replace("HOST:PORT", a.address)
        for replica, name in zip(replicas, NAMES[1:], strict=True):
            replica.command("CONFIG", "SET", "replica-announce-ip", name)
        assert run(deployment, "failover", check_mode=True, address_map=address_map)["error"] == "announced_name"


def test_dry_run_that_leaves_the_switchover_to_sentinel_names_address_map_and_the_name_to_announce(
    tmp_path: Path,
) -> None:
    with monitored_by_name(tmp_path, "valkey-9.1") as deployment:
        a, b, _c = deployment.nodes()
        remedies = run(deployment, "failover", check_mode=True)["remedy"].splitlines()
        assert [remedies[0][-10:], remedies[1][:14]] == ["=HOST:PORT", "To switch over"]
        planned = succeed(deployment, "failover", strategy="coordinated", check_mode=True)
        (to_announce,) = (note for note in planned["notes"] if "replica-announce-ip" in note)
        (to_map,) = (note for note in planned["notes"] if "address_map=" in note)
        follow_remedy(to_announce, a)
        address_map = to_map.rpartition("address_map=")[2].replace("HOST:PORT", a.address)
        assert findings(deployment, address_map=address_map) == {}
        switch(deployment, b, address_map=address_map)
        switch(deployment, a, address_map=address_map)


@pytest.mark.parametrize("names_the_address", [True, False])
@pytest.mark.parametrize("server", SERVERS)
def test_remedy_for_old_master_listed_by_both_hostname_and_ip_enables_failback(
    server: str, names_the_address: bool, tmp_path: Path
) -> None:
    with monitored_by_name(tmp_path, server) as deployment:
        a, b, c = deployment.nodes()
        switch(deployment, b, waivers=["announced_name"], **MAP)
        deployment.wait_for(lambda: listed_hosts(deployment) == [[a.host, c.host, NAMES[0]]] * 3, 40, "both entries")
        refused = run(deployment, "failover", target=a.address, **MAP)
        assert refused["error"] == "one_address"
        follow_remedy(refused["remedy"], a)

        too_early = run(deployment, "forget", servers=[a.address], **MAP)
        assert (too_early["error"], too_early["changed"]) == ("server_in_use", False)
        for remedy in (refused["remedy"], too_early["remedy"]):
            assert "CLIENT KILL TYPE master" in remedy
            assert "state=absent" not in remedy
        a.command("CLIENT", "KILL", "TYPE", "master")
        deployment.wait_for(lambda: is_linked(a), 30, "A to reconnect")

        printed = shlex.split(refused["remedy"].partition("redis_ha.sentinel.forget -a ")[2])[0]
        options = dict(word.split("=", 1) for word in printed.split())
        succeed(deployment, "forget", **options, **({"servers": a.address} if names_the_address else {}))
        assert listed_hosts(deployment) == [[c.host, NAMES[0]]] * 3
        deployment.wait_ready()
        switch(deployment, a, **MAP)


@pytest.mark.playbook
def test_status_warns_once_about_unannounced_master_hostname(tmp_path: Path) -> None:
    with monitored_by_name(tmp_path, "redis-7.0") as deployment, Workspace() as workspace:
        shown = workspace.run("redis_ha.sentinel.status", {"sentinels": deployment.sentinel_addresses, **MAP}).stdout
    assert " ".join(shown.split()).count("Sentinel knows the master as") == 1, shown


def test_sentinel_that_does_not_resolve_its_peers_is_told_so_and_the_remedy_works(tmp_path: Path) -> None:
    def config(place: ServerPlacement) -> list[str]:
        lines = ("resolve-hostnames yes", "announce-hostnames yes", f"announce-ip {NAMES[place.index]}")
        return [f"sentinel {line}" for line in lines if place.index < 2]

    with by_name(tmp_path, sentinel_config=config) as deployment:
        options = {"address_map": dict(zip(NAMES, HOSTS, strict=True)), "check_mode": True}
        # The lab has introduced the Sentinels to each other by their addresses.
        for sentinel in deployment.sentinels:
            sentinel.command("SENTINEL", "RESET", "mymaster")
        *others, lacking = deployment.sentinels
        deployment.wait_for(
            lambda: all(len(it.command("SENTINEL", "SENTINELS", "mymaster")) == 2 for it in others), 30, "the hellos"
        )

        remedy = run(deployment, "failover", **options)["remedy"]
        assert remedy.startswith(f"Sentinel {lacking.address} may be unable to resolve {NAMES[1]}, {NAMES[0]}.")
        lacking.command(*re.findall(r"SENTINEL CONFIG SET \S+ \w+", remedy)[0].split())
        deployment.wait_ready()
        succeed(deployment, "failover", **options)
