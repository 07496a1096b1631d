# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A run refuses the harm that it can foresee, before any change. Each remedy and each consent that it names works."""

from __future__ import annotations

import re
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest
import redis

from lab import Deployment, Process, find_server
from lab.background import BackgroundThread
from lab.errors import LabError
from lab.faults.aof_rewrites import is_writing, with_aof, writing_its_first_file
from lab.runners.modules import run_module
from lab.runners.remedies import first_printed_command
from lab.servers.certificates import make_certificates
from lab.servers.loadable_modules import build_module
from lab.servers.ports import PortReservation
from lab.servers.spares import SpareServers

Result = dict[str, Any]
SMALL = {"replicas": 1, "sentinels": 1, "down_after_ms": 30_000}
HOSTS = ("127.0.0.2", "127.0.0.3", "127.0.0.4")


def ask(deployment: Deployment, module: str = "failover", **options: Any) -> Result:
    named = {} if module == "drain" else {"master_name": "mymaster"}
    return run_module(module, sentinels=deployment.sentinel_addresses, **named, **options)


def refused_alike(deployment: Deployment, code: str, check: str = "", **options: Any) -> Result:
    """The pre-check, the dry run and the real run all refuse, and nothing is changed."""
    master, files = deployment.master(), [node.config_path.read_text() for node in deployment.nodes()]
    planned, result = (ask(deployment, check_mode=it, **options) for it in (True, False))
    assert (result["outcome"], result["error"], result["changed"]) == ("refused", code, False), result["msg"]
    assert (planned["error"], planned["remedy"]) == (code, result["remedy"])
    checks = ask(deployment, "health_check", patience=0, **options)["checks"]
    assert (check or code) in {it["name"] for it in checks if it["status"] == "critical"}, checks
    assert (deployment.master(), [node.config_path.read_text() for node in deployment.nodes()]) == (master, files)
    return result


def switched(deployment: Deployment, **options: Any) -> Result:
    deployment.wait_ready(60)
    result = ask(deployment, **options)
    assert (result["outcome"], result["error"]) == ("switched", None), result["msg"]
    return result


def fail_back(deployment: Deployment, moved: Result) -> dict[str, str]:
    """Run the printed failback, and return its options."""
    module, options = first_printed_command(moved["way_back"])
    deployment.wait_ready(60)
    result = run_module(module, **options)
    assert (result["outcome"], result["new_master"]) == ("switched", moved["old_master"]), result["msg"]
    return options


def replicated(deployment: Deployment) -> None:
    master = deployment.master()
    wanted = master.command("INFO")["master_repl_offset"]
    deployment.wait_for(
        lambda: all(it.command("INFO")["slave_repl_offset"] >= wanted for it in deployment.replicas()), 30, "the writes"
    )


@pytest.mark.ci
def test_forgotten_password_on_valkey_is_refused_instead_of_promoting_a_small_replica() -> None:
    with Deployment(
        "valkey-9.1",
        node_config=["requirepass secret", "masterauth secret"],
        node_auth=(None, "secret"),
        sentinel_master_config=["sentinel auth-pass {name} secret"],
        **SMALL,
    ) as deployment:
        master, replica = deployment.nodes()
        master.command("SETRANGE", "large", 4_000_000, "x")
        replica.command("CONFIG", "SET", "maxmemory", "3mb", "maxmemory-policy", "allkeys-lru")
        remedy = refused_alike(deployment, "node_auth", "master_role")["remedy"]
        assert re.search("set redis_password.* set strategy to coordinated", remedy)
        assert ask(deployment, redis_password="secret")["error"] == "no_suitable_replica"

        replica.command("CONFIG", "SET", "maxmemory", "0")
        assert ask(deployment, redis_password="secret", check_mode=True)["strategy"] == "fenced"
        checked = ask(deployment, "health_check", strategy="coordinated", patience=0)["checks"]
        assert [it["status"] for it in checked if it["name"] in ("master_role", "move_possible")] == ["warning", "ok"]
        assert switched(deployment, strategy="coordinated")["strategy"] == "coordinated"
        assert replica.command("EXISTS", "large") == 1


@pytest.mark.parametrize("way_out", ["upgrade", "accept_loss"])
def test_failback_to_an_old_version_that_skipped_updates_is_refused(way_out: str) -> None:
    with Deployment("redis-7.0", **SMALL) as deployment:
        old, new = deployment.nodes()
        new.restart(find_server("redis-8.2"))
        switched(deployment)
        new.command("HSET", "hash", "field", "stale")
        new.command("HSETEX", "hash", "FIELDS", 1, "field", "updated")
        deployment.wait_ready(60)
        replicated(deployment)
        remedy = refused_alike(deployment, "takeover_data")["remedy"]
        assert "Upgrade it to the master's version, and force a full sync" in remedy
        if way_out == "accept_loss":
            assert switched(deployment, accept_loss=True)["lossless"] is False
            return
        old.stop()
        old.server = new.server
        old.come_back_empty()
        assert switched(deployment)["lossless"] is True
        assert old.command("HGET", "hash", "field") == "updated"


@pytest.mark.ci
def test_skipped_commands_block_a_replica_until_its_count_is_reset_after_a_full_resync(tmp_path: Path) -> None:
    with Deployment("redis-7.0", node_config=["enable-module-command yes"], **SMALL) as deployment:
        master, replica = deployment.nodes()
        module = str(build_module(tmp_path, "count", {"count.add": "write"}))
        master.command("MODULE", "LOAD", module)
        master.command("count.add", "word")
        replicated(deployment)
        replica.command("MODULE", "LOAD", module)
        assert "send it CONFIG RESETSTAT" in refused_alike(deployment, "takeover_data")["remedy"]

        moved = switched(deployment, accept_loss=True)
        assert moved["way_back"]
        back = switched(deployment)
        assert back["way_back"] is None
        assert any(note.startswith("no failback is offered") for note in back["notes"]), back["notes"]

        replica.command("REPLICAOF", "NO", "ONE")
        replica.command("SET", "diverged", 1)
        replica.command("REPLICAOF", master.host, master.port)
        deployment.wait_for(lambda: not replica.command("EXISTS", "diverged"), 30, "the full resync")
        deployment.wait_ready(60)
        refused_alike(deployment, "takeover_data")
        replica.command("CONFIG", "RESETSTAT")
        assert switched(deployment)["lossless"] is True


@pytest.mark.ci
def test_replica_that_saves_nothing_needs_a_waiver_which_a_failback_to_it_carries() -> None:
    with Deployment(node_config=lambda place: ["save 3600 1"] * (place.index == 0), **SMALL) as deployment:
        _master, replica = deployment.nodes()
        remedy = refused_alike(deployment, "takeover_settings")["remedy"]
        assert "add takeover_settings to waivers" in remedy
        switched(deployment, waivers=["takeover_settings"])
        assert ask(deployment, "health_check")["failback_waivers"] == ["takeover_settings"]
        assert fail_back(deployment, switched(deployment))["waivers"] == "takeover_settings"

        assert f"On {replica.address}: CONFIG SET save '3600 1'" in remedy
        replica.command("CONFIG", "SET", "save", "3600 1")
        assert "waivers" not in fail_back(deployment, switched(deployment))


def test_replica_with_only_snapshots_needs_a_waiver_if_the_master_has_an_append_only_file() -> None:
    def config(place):
        return ["save 3600 1", *["appendonly yes"] * (place.index == 0)]

    with Deployment(node_config=config, **SMALL) as deployment:
        _master, replica = deployment.nodes()
        remedy = refused_alike(deployment, "takeover_settings")["remedy"]
        assert ask(deployment, waivers=["takeover_settings"], check_mode=True)["outcome"] == "planned"
        assert f"On {replica.address}: CONFIG SET appendonly yes" in remedy
        replica.command("CONFIG", "SET", "appendonly", "yes")
        switched(deployment)


@pytest.mark.ci
def test_user_without_a_connection_must_exist_on_the_new_master() -> None:
    rules = ("on", ">secret", "~*", "+@all")
    with Deployment(**SMALL) as deployment:
        master, replica = deployment.nodes()
        master.command("ACL", "SETUSER", "cron", *rules)
        assert f"On {replica.address}: ACL SETUSER cron reset" in refused_alike(deployment, "takeover_users")["remedy"]
        assert ask(deployment, waivers=["takeover_users"], check_mode=True)["outcome"] == "planned"
        replica.command("ACL", "SETUSER", "cron", "reset", *master.command("ACL", "LIST")[0].split()[2:])
        switched(deployment)
        with redis.Redis(replica.host, replica.port, username="cron", password="secret") as client:
            assert client.set("key", 1)


def test_replica_without_the_port_that_clients_use_needs_a_waiver(tmp_path: Path) -> None:
    certificates = make_certificates(tmp_path, auth_clients=False)
    with Deployment("redis-7.0", tls=certificates, **SMALL) as deployment, PortReservation() as ports:
        master, _replica = deployment.nodes()
        port = ports.take()
        master.command("CONFIG", "SET", "port", port)
        tls = {"tls": True, "ca_certs": str(certificates.ca)}
        assert ask(deployment, check_mode=True, **tls)["outcome"] == "planned"
        with redis.Redis(master.host, port, single_connection_client=True) as client:
            client.ping()
            assert "clients are connected to that port" in refused_alike(deployment, "takeover_settings", **tls)["msg"]
            assert ask(deployment, check_mode=True, waivers=["takeover_settings"], **tls)["outcome"] == "planned"
            master.command("CONFIG", "SET", "port", 0)
            switched(deployment, **tls)


def looks_at(node: Process) -> int:
    return int(node.command("INFO", "commandstats").get("cmdstat_module|list", {"calls": 0})["calls"])


@pytest.mark.parametrize("module", ["failover", pytest.param("drain", marks=pytest.mark.ci)])
def test_switchover_waits_for_the_first_append_only_file_of_its_only_target(module: str) -> None:
    with with_aof(replicas=1) as deployment, ThreadPoolExecutor() as pool:
        master, replica = deployment.nodes()
        options = {"hosts": [master.host]} if module == "drain" else {}
        with writing_its_first_file(deployment, replica):
            assert "waits up to 120 s for the append-only file" in str(
                ask(deployment, module, check_mode=True, **options)
            )
            before = looks_at(replica)
            moving = pool.submit(ask, deployment, module, **options)
            deployment.wait_for(lambda: looks_at(replica) > before + 2 or moving.done(), 60, "the run to wait")
            assert deployment.master() is master
        assert not moving.result().get("failed"), moving.result()["msg"]
        assert (deployment.master(), is_writing(replica)) == (replica, False)
        keys = replica.command("DBSIZE")
        replica.kill()
        replica.start()
        assert replica.command("DBSIZE") == keys > 0


def test_unfinished_first_append_only_file_is_refused_after_the_timeout_unless_loss_is_accepted() -> None:
    with with_aof(replicas=1) as deployment:
        master, replica = deployment.nodes()
        with writing_its_first_file(deployment, replica):
            result = ask(deployment, timeout=5)
            assert (result["outcome"], result["error"], result["changed"]) == ("refused", "loss_not_accepted", False)
            assert ask(deployment, not_after="2s")["error"] == "too_late"
            assert deployment.master() is master
            assert "is still writing its append-only file" in str(switched(deployment, accept_loss=True)["notes"])


def test_switchover_does_not_move_a_master_that_sentinel_promoted_during_the_wait() -> None:
    with with_aof() as deployment, ThreadPoolExecutor() as pool:
        _master, writing, other = deployment.nodes()
        other.command("CONFIG", "SET", "replica-priority", 1)
        with writing_its_first_file(deployment, writing):
            before = looks_at(writing)
            moving = pool.submit(ask, deployment, prefer=[writing.host])
            deployment.wait_for(lambda: looks_at(writing) > before + 2 or moving.done(), 60, "the run to wait")
            deployment.sentinels[0].command("SENTINEL", "FAILOVER", "mymaster")
            assert moving.result()["new_master"] != {"host": writing.host, "port": writing.port}
        assert writing.command("ROLE")[0] == "slave"


class Speller(BackgroundThread):
    """Adds 50 words a second to a dictionary."""

    def __init__(self, node: Process) -> None:
        super().__init__()
        self.node = node

    def work(self) -> None:
        while not self.over.wait(0.02):
            self.node.command("FT.DICTADD", "words", "word")


def test_switchover_is_refused_while_a_client_changes_a_dictionary_of_redisearch_2(tmp_path: Path) -> None:
    module = build_module(tmp_path, "search", {"FT.DICTADD": "readonly", "FT.DICTDUMP": "readonly"})
    with Deployment("redis-7.0", node_config=[f"loadmodule {module}"], **SMALL) as deployment:
        master, replica = deployment.nodes()
        with Speller(master):
            deployment.wait_for(lambda: master.command("FT.DICTDUMP"), 30, "the first word")
            assert "Stop the clients that send FT.DICTADD" in refused_alike(deployment, "takeover_data")["remedy"]
            assert ask(deployment, accept_loss=True, check_mode=True)["outcome"] == "planned"
        assert switched(deployment)["lossless"] is True
        assert replica.command("FT.DICTDUMP") == master.command("FT.DICTDUMP")


@contextmanager
def like_the_redis_8_image(folder: Path) -> Iterator[Deployment]:
    build_module(folder / "modules", "ReJSON")
    with Deployment("redis-8.2", host=HOSTS, down_after_ms=30_000) as deployment:
        deployment.ask_every_second()
        for node in deployment.nodes():
            node.arguments = ["--loadmodule", f"{folder}/modules//idle.so"]
            node.restart()
        deployment.wait_ready(60)
        yield deployment


def files(deployment: Deployment) -> list[str]:
    return [node.config_path.read_text() for node in deployment.nodes()]


@pytest.mark.ci
def test_no_module_sends_a_rewrite_that_breaks_the_next_start(tmp_path: Path) -> None:
    with like_the_redis_8_image(tmp_path) as deployment:
        master, first, second = deployment.nodes()
        before = files(deployment)
        refused_alike(deployment, "module_arguments")
        assert ask(deployment, "drain", hosts=[master.host])["masters"][0]["error"] == "module_arguments"
        ask(deployment, "health_check", check_config_writable=True, patience=0)
        first.command("REPLICAOF", "NO", "ONE")
        results = [
            ask(deployment, "replica", address=first.address, accept_loss=True),
            ask(deployment, "cordon", hosts=[second.host]),
            ask(deployment, "cordon", hosts=[second.host], state="absent"),
        ]
        assert [(it.get("failed"), "CONFIG REWRITE is left out" in str(it["notes"])) for it in results] == [
            (None, True)
        ] * 3
        assert files(deployment) == before


def with_password(server: str, password: str) -> Deployment:
    """Sentinel has a user of its own, because it cannot keep every password in its file either."""
    lines = [f"requirepass '{password}'", f"masterauth '{password}'", "user sentinel on >plain ~* &* +@all"]
    logins = ["sentinel auth-user {name} sentinel", "sentinel auth-pass {name} plain"]
    return Deployment(server, node_config=lines, node_auth=(None, password), sentinel_master_config=logins, **SMALL)


@pytest.mark.parametrize("password", ["hunter\\two", 'hunter"two'])
def test_password_that_valkey_8_1_1_would_spoil_is_refused_and_never_rewritten(password: str) -> None:
    if find_server("valkey-8.1").version >= (8, 1, 2):
        pytest.skip("Debian's Valkey has the fix")
    with with_password("valkey-8.1", password) as deployment:
        old, new = deployment.nodes()
        before = old.config_path.read_text()
        refused = refused_alike(deployment, "included_users", redis_password=password)
        assert ("masterauth" in refused["msg"], "hunter" in str(refused)) == (True, False)

        moved = switched(deployment, redis_password=password, waivers=["included_users"])
        assert (f"left out on {old.address}" in str(moved["notes"]), old.config_path.read_text()) == (True, before)

        # The harm is real.
        old.command("CONFIG", "REWRITE")
        if '"' in password:
            with pytest.raises(LabError):
                old.restart()
        else:
            old.restart()
            assert old.command("CONFIG", "GET", "masterauth")[1] == password.replace("\\t", "\t")
        assert deployment.master() is new


def test_password_with_a_backslash_and_a_quote_survives_a_switchover_on_a_later_valkey() -> None:
    password = 'hunter\\"two'
    with with_password("valkey-9.1", password) as deployment:
        old = deployment.master()
        switched(deployment, redis_password=password)
        old.restart()
        deployment.wait_ready(60)


def test_valkey_8_1_1_is_refused_only_for_values_that_a_restart_needs(tmp_path: Path) -> None:
    if find_server("valkey-8.1").version >= (8, 1, 2):
        pytest.skip("Debian's Valkey has the fix")
    certificates = make_certificates(tmp_path)
    login = {"redis_username": "sentinel", "redis_password": "plain", "tls": True, "ca_certs": str(certificates.ca)}
    login |= {"client_cert_file": str(certificates.client.cert), "client_key_file": str(certificates.client.key)}
    lines = ["requirepass 'hunter\\two'", "user sentinel on >plain ~* &* +@all"]
    lines += ["masteruser sentinel", "masterauth plain"]
    logins = ["sentinel auth-user {name} sentinel", "sentinel auth-pass {name} plain"]
    with Deployment(
        "valkey-8.1",
        node_config=lines,
        node_auth=(None, "hunter\\two"),
        sentinel_master_config=logins,
        tls=certificates,
        **SMALL,
    ) as deployment:
        old = deployment.master()
        switched(deployment, **login)
        old.restart()
        deployment.wait_ready(60)

        old.command("CONFIG", "SET", "tls-key-file-pass", "hunter\\two")
        assert f"spoils tls-key-file-pass on {old.address}" in ask(deployment, **login)["msg"]


def test_recover_promotes_a_node_with_modules_on_its_command_line_without_rewriting_its_file(tmp_path: Path) -> None:
    with like_the_redis_8_image(tmp_path) as deployment:
        master, first, _second = deployment.nodes()
        before = files(deployment)
        master.kill()
        result = ask(deployment, "recover", target=first.address, accept_loss=True)
        assert (result["outcome"], deployment.master()) == ("switched", first), result["msg"]
        assert files(deployment) == before


def test_node_with_modules_on_its_command_line_is_demoted_without_a_rewrite(tmp_path: Path) -> None:
    with like_the_redis_8_image(tmp_path) as deployment:
        _master, node, _other = deployment.nodes()
        expected = {"mymaster": {"nodes": [it.address for it in deployment.nodes()]}}
        node.config_path.write_text(re.sub("(?m)^(replicaof|slaveof) .*$", "", node.config_path.read_text()))
        before = node.config_path.read_text()
        node.restart()
        result = run_module("wait_for_servers", sentinels=deployment.sentinel_addresses, expected=expected, demote=True)
        assert (result["changed"], node.command("ROLE")[0]) == (True, "slave"), result
        assert node.config_path.read_text() == before


def test_replica_that_lacks_a_module_in_use_is_attached_only_with_it_or_with_consent(tmp_path: Path) -> None:
    module = str(build_module(tmp_path, "count", {"count.add": "write"}))
    lines = ["enable-module-command yes"]
    with Deployment("redis-7.0", node_config=lines, **SMALL) as deployment, SpareServers(deployment) as spares:
        for node in deployment.nodes():
            node.command("MODULE", "LOAD", module)
        spare = spares.node(lines=lines)
        assert not ask(deployment, "replica", address=spare.address, check_mode=True).get("failed")
        deployment.master().command("count.add", "word")
        result = ask(deployment, "replica", address=spare.address)
        assert (result["error"], result["changed"], spare.command("ROLE")[0]) == (
            "replica_incompatible",
            False,
            "master",
        )
        assert not ask(deployment, "replica", address=spare.address, accept_loss=True, check_mode=True).get("failed")
        spare.command("MODULE", "LOAD", module)
        assert not ask(deployment, "replica", address=spare.address).get("failed")


def test_full_cache_whose_replica_has_built_larger_tables_is_switched_over_with_a_warning() -> None:
    cache = ["maxmemory 60mb", "maxmemory-policy allkeys-lru"]
    with Deployment("redis-7.0", node_config=cache, **SMALL) as deployment:
        master, replica = deployment.nodes()
        replica.stop()
        master.come_back_empty()  # Without a backlog, which the filling would overrun.
        fill = (
            "for i = ARGV[1], ARGV[1] + 999 do redis.call('INCR', 'r:' .. i) redis.call('EXPIRE', 'r:' .. i, 900) end"
        )
        with master.client() as client:
            for first in range(0, 570_000, 1000):
                client.eval(fill, 0, first)
        assert master.command("DBSIZE") > 2**19
        replica.come_back_empty()
        result = switched(deployment)
        assert re.search(r"would evict about 1\d% of its data", " ".join(result["notes"])), result["notes"]
        fail_back(deployment, result)
