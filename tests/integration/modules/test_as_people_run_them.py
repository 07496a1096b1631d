# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Set-ups that work until a host fails or a node restarts. The checks name them, and their remedies work."""

from __future__ import annotations

import re
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from lab import Deployment, LabError, Process, find_server
from lab.faults.node_faults import fill_with_keys
from lab.runners.modules import run_module
from lab.servers.binaries import known_specs, specs_to_test
from lab.servers.deployment import ServerPlacement
from lab.servers.files import edit_config_file
from lab.servers.loadable_modules import build_module
from lab.servers.spares import SpareServers

A, B, C = HOSTS = ("127.0.0.2", "127.0.0.3", "127.0.0.4")
SAVING = ["save 3600 1"]
QUICK = {"down_after_ms": 2000, "failover_timeout_ms": 5000}


def servers(since: str = "") -> list[str]:
    """Every server, or those from Redis `since` on."""
    return [it for it in specs_to_test(*known_specs()) if not it.startswith("redis") or it >= f"redis-{since}"]


def ask(deployment: Deployment, module: str, **options: Any) -> dict[str, Any]:
    return run_module(module, **{"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", **options})


def findings(deployment: Deployment, **options: Any) -> dict[str, dict[str, Any]]:
    checks = ask(deployment, "health_check", **options)["checks"]
    return {it["name"]: it for it in checks if it["status"] != "ok"}


def warnings(result: dict[str, Any]) -> str:
    return "\n".join(note for note in result["notes"] if note.startswith("warning: "))


def send(remedy: str, commands: list[str], processes: list[Process], **values: str) -> None:
    """Send commands that a remedy names, with a value in the place of each word in capitals that stands for one."""
    for command in commands:
        assert command in remedy
        for process in processes:
            process.command(*(values.get(word, word) for word in command.split()))


def assert_fails_over(deployment: Deployment, also_killed: list[Process]) -> None:
    old = deployment.master()
    for process in (old, *also_killed):
        process.kill()
    deployment.wait_for(lambda: deployment.master() is not old, 60, "a failover")


@pytest.mark.parametrize("server", servers())
def test_healthy_deployment_has_no_findings_or_warnings(server: str) -> None:
    # Before 7.0 a server cannot choose the source address of its connections, so it must announce its own.
    def node(place: ServerPlacement) -> list[str]:
        return [*SAVING, f"replica-announce-ip {place.host}", "min-replicas-to-write 1"]

    def sentinel(place: ServerPlacement) -> list[str]:
        return [f"sentinel announce-ip {place.host}"]

    with Deployment(server, host=HOSTS, node_config=node, sentinel_config=sentinel) as deployment:
        assert findings(deployment) == {}
        assert warnings(ask(deployment, "failover", avoid=[A], check_mode=True)) == ""


def test_sentinel_majority_on_host_of_new_master_causes_placement_warning() -> None:
    with Deployment("redis-7.0", host=(A, B, B), replicas=1, node_config=SAVING, **QUICK) as deployment:
        (found,) = findings(deployment).values()
        assert (found["name"], found["status"]) == ("sentinel_placement", "warning")
        assert f"on {B}, the loss of that host stops failover: 1 of 3" in found["detail"]
        assert ask(deployment, "status_info", fail_on="warning")["status"] == "ok"
        assert warnings(ask(deployment, "failover", waivers=[found["name"]], check_mode=True)) == ""
        drained = run_module("drain", sentinels=deployment.sentinel_addresses, hosts=[A], check_mode=True)
        assert found["detail"] in warnings(drained["masters"][0])
        moved = ask(deployment, "failover")
        assert (moved["outcome"], found["detail"] in warnings(moved)) == ("switched", True), moved
        assert found["name"] not in findings(deployment, phase="after")


def test_moving_sentinel_to_third_host_clears_placement_warning_and_allows_failover() -> None:
    with (
        Deployment("redis-7.0", host=(A, B, A), replicas=1, node_config=SAVING, **QUICK) as deployment,
        SpareServers(deployment) as spares,
    ):
        assert f"on {A}," in findings(deployment)["sentinel_placement"]["detail"]
        spares.sentinel(C)
        gone = deployment.sentinels.pop()
        gone.kill()
        forgotten = ask(deployment, "forget", servers=[gone.address])
        assert forgotten["changed"], forgotten
        deployment.wait_for(lambda: findings(deployment).keys() <= {"sentinel_settings"}, 30, "no finding")
        assert_fails_over(deployment, deployment.sentinels[:1])


def crash_and_return(deployment: Deployment) -> list[int]:
    """Restart the master at once, and return how many keys each node has when the replicas have copied it."""
    master = deployment.master()
    master.kill()
    master.start()
    deployment.wait_for(lambda: master.command("INFO", "replication")["connected_slaves"] == 2, 30, "the replicas")
    deployment.wait_for(lambda: master.command("WAIT", 2, 100) == 2, 30, "their copies")
    deployment.wait_for(lambda: len({it.command("DBSIZE") for it in deployment.nodes()}) == 1, 30, "equal data")
    return [node.command("DBSIZE") for node in deployment.nodes()]


def test_master_without_persistence_gets_warning_with_working_remedy() -> None:
    with Deployment("redis-7.0", down_after_ms=30_000) as deployment:
        fill_with_keys(deployment)
        keys = deployment.master().command("DBSIZE")
        (found,) = findings(deployment).values()
        assert (found["name"], found["status"]) == ("persistence", "warning")
        assert ask(deployment, "status_info", fail_on="warning")["status"] == "ok"
        send(found["remedy"], ["CONFIG SET appendonly yes", "CONFIG REWRITE"], deployment.nodes())
        assert findings(deployment) == {}
        master = deployment.master()
        deployment.wait_for(lambda: master.command("INFO").get("aof_base_size"), 30, "the append-only file")
        assert crash_and_return(deployment) == [keys] * 3


def test_master_reboot_down_after_period_does_not_prevent_loss_after_empty_restart() -> None:
    lines = ["sentinel master-reboot-down-after-period {name} 100"]
    with Deployment("redis-7.0", sentinel_master_config=lines) as deployment:
        fill_with_keys(deployment)
        master = deployment.master()
        master.kill()
        master.start()
        deployment.wait_for(lambda: not any(it.command("DBSIZE") for it in deployment.nodes()), 15, "the loss")


def test_drain_plan_warns_when_host_outage_would_break_min_replicas_to_write() -> None:
    with Deployment("redis-7.0", host=HOSTS, replicas=1, node_config=["min-replicas-to-write 1"]) as deployment:
        drain = {"sentinels": deployment.sentinel_addresses, "hosts": [A], "check_mode": True}
        (planned,) = run_module("drain", **drain)["masters"]
        assert (
            f"while {A} is down, {deployment.nodes()[1].address} would refuse writes: its min-replicas-to-write"
            in warnings(planned)
        )
        assert warnings(ask(deployment, "failover", check_mode=True)) == "", "no host is to be left"


@pytest.mark.parametrize("server", specs_to_test(*known_specs()))
def test_loadmodule_in_included_file_is_refused_only_where_restart_would_fail(server: str, tmp_path: Path) -> None:
    build_module(tmp_path)
    included = tmp_path / "modules.conf"
    included.write_text(f"loadmodule {tmp_path}/idle.so\n")
    with Deployment(server, node_config=[f"include {included}"], sentinels=1, replicas=1) as deployment:
        old, found = deployment.master(), findings(deployment).get("included_users")
        moved = ask(deployment, "failover")
        if found is None:
            assert moved["outcome"] == "switched", moved["msg"]
            old.restart()
            return
        assert (moved["error"], f"in the included file {included}" in moved["msg"]) == ("included_users", True)
        assert ask(deployment, "failover", waivers=["included_users"], check_mode=True)["outcome"] == "planned"
        (replica,) = deployment.replicas()
        replica.command("CONFIG", "REWRITE")
        with pytest.raises(LabError):
            replica.restart()
        included.write_text("")
        send(found["remedy"], ["CONFIG REWRITE"], [old])
        replica.start()
        deployment.wait_ready()
        assert ask(deployment, "failover")["outcome"] == "switched"
        for node in deployment.nodes():
            node.restart()
            assert "idle" in str(node.command("MODULE", "LIST"))
        assert "included_users" not in findings(deployment)


@pytest.mark.parametrize("server", servers(since="7.0"))
def test_modules_on_the_command_line_get_a_refusal_whose_remedy_survives_a_failover(
    server: str, tmp_path: Path
) -> None:
    build_module(tmp_path / "modules", "ReJSON")
    with Deployment(server, host=HOSTS, node_config=SAVING, **QUICK) as deployment:
        for node in deployment.nodes():
            node.arguments = ["--loadmodule", f"{tmp_path}/modules//idle.so"]
            node.restart()
        deployment.wait_ready()
        deployment.wait_for(lambda: not ask(deployment, "health_check").get("failed"), 30, "a passing pre-check")
        found = findings(deployment)["module_arguments"]
        assert all(node.address in found["detail"] for node in deployment.nodes())
        assert found["detail"] in ask(deployment, "failover")["msg"]
        status = ask(deployment, "status_info", fail_on="warning")
        assert (status["status"], bool(status.get("failed"))) == ("warning", False), status["msg"]

        def follow_the_remedy(node: Process) -> None:
            node.stop()
            kept = [line for line in node.config_path.read_text().splitlines() if not line.startswith("loadmodule")]
            node.config_path.write_text("\n".join([*kept, *re.findall("'(loadmodule .*?)'", found["remedy"]), ""]))
            node.arguments = []
            node.start()
            deployment.wait_ready()

        old = deployment.master()
        for node in deployment.replicas():
            follow_the_remedy(node)
        deployment.wait_for(lambda: not ask(deployment, "health_check").get("failed"), 30, "a passing pre-check")
        moved = ask(deployment, "failover", waivers=["module_arguments"])
        assert (moved["outcome"], f"left out on {old.address}" in warnings(moved)) == ("switched", True), moved
        assert findings(deployment)["module_arguments"]["servers"] == [old.address]
        assert ["loadmodule" in it.config_path.read_text() for it in deployment.nodes()] == [False, True, True]
        assert "replicaof" not in deployment.master().config_path.read_text()
        old.command("CONFIG", "REWRITE")
        with pytest.raises(LabError, match="Can't load module"):
            old.restart()
        follow_the_remedy(old)

        assert_fails_over(deployment, [])
        for node in sorted(deployment.nodes(), key=lambda it: it.alive):
            node.restart()
            assert "ReJSON" in str(node.command("MODULE", "LIST"))
        assert "module_arguments" not in findings(deployment, patience=0)


@pytest.mark.parametrize("server", servers(since="7.0"))
def test_node_with_inline_modules_restarts_after_the_remedy_of_config_file(server: str, tmp_path: Path) -> None:
    build_module(tmp_path / "modules", "ReJSON")
    with Deployment(server, sentinels=1, replicas=1) as deployment:
        (node,) = deployment.replicas()
        node.arguments = ["--loadmodule", f"{tmp_path}/modules//idle.so"]
        # With --include it has the settings of its file, but no file to rewrite.
        node.restart(replace(node.server, argv=(*node.server.argv, "--include")))
        deployment.wait_ready()
        remedy = findings(deployment, patience=0)["config_file"]["remedy"]

        edit_config_file(node, add=re.findall("'(loadmodule .*?)'", remedy))
        if "without --loadmodule" in remedy:
            node.arguments = []
        node.restart(deployment.server)
        deployment.wait_ready()
        deployment.wait_for(lambda: not ask(deployment, "health_check").get("failed"), 30, "a passing pre-check")
        assert ask(deployment, "failover")["outcome"] == "switched"
        node.restart()
        assert "ReJSON" in str(node.command("MODULE", "LIST"))


@pytest.mark.parametrize("server", servers())
def test_only_modules_on_the_command_line_get_the_warning(server: str, tmp_path: Path) -> None:
    build_module(tmp_path / "modules")
    module = f"{tmp_path}/modules/idle.so"
    with Deployment(server, sentinels=1, replicas=1) as deployment:
        (node,) = deployment.replicas()
        plain = node.config_path.read_text()

        def warns(line: str, *arguments: str) -> bool:
            node.stop()
            node.config_path.write_text(f"{plain}{line}\n")
            node.arguments = list(arguments)
            node.start()
            return is_warned()

        def is_warned() -> bool:
            return "module_arguments" in findings(deployment, patience=0)

        assert not is_warned()
        assert not warns(f"loadmodule {tmp_path}/modules//idle.so")
        assert not warns(f'loadmodule "{module}"')
        node.command("CONFIG", "REWRITE")
        assert not is_warned()
        node.config_path.write_text(plain)
        assert not is_warned(), "the line was deleted for the next start"
        is_rewritten = node.server.version >= (7, 0, 0)
        assert warns("", "--loadmodule", module) == is_rewritten
        assert not warns("enable-module-command yes" * is_rewritten)
        node.command("MODULE", "LOAD", module)
        assert not is_warned()


def test_masters_with_different_passwords_need_shared_acl_user_or_separate_runs() -> None:
    def lines(place: ServerPlacement) -> list[str]:
        password = f"secret-of-{place.master_name}"
        return [f"requirepass {password}", f"masterauth {password}", "user lab on >everywhere ~* &* +@all"]

    with Deployment(
        "redis-7.0",
        masters=("shop", "cart"),
        replicas=1,
        node_config=lines,
        sentinel_master_config=["sentinel auth-pass {name} secret-of-{name}"],
        node_auth=("lab", "everywhere"),
    ) as deployment:
        asked = {"sentinels": deployment.sentinel_addresses, "fail_on": "warning"}
        remedy = run_module("status_info", **asked, redis_password="secret-of-shop")["remedy"]
        assert "a run for each master" in remedy
        assert run_module("status_info", **asked, redis_username="lab", redis_password="everywhere")["status"] == "ok"
        for name in deployment.master_names:
            password = {"redis_password": f"secret-of-{name}"}
            assert run_module("status_info", **asked, master_name=name, **password)["status"] == "ok"
            drain = {
                "sentinels": asked["sentinels"],
                "hosts": ["127.0.0.1"],
                "master_names": [name],
                "check_mode": True,
            }
            assert run_module("drain", **drain, **password)["masters"][0]["error"] == "avoid_leaves_nobody"


def test_redis_5_master_is_refused_by_default_but_upgradable_with_plain_strategy() -> None:
    new = find_server("redis-7.0")
    with Deployment("redis-5.0", sentinel_server=new) as deployment:
        old = deployment.master()
        for replica in deployment.replicas():
            replica.restart(new)
        deployment.ask_every_second()
        deployment.wait_ready(60)
        fill_with_keys(deployment)
        keys = old.command("DBSIZE")
        refused = ask(deployment, "failover")
        assert refused["error"] == "server_too_old"
        assert all(it in refused["remedy"] for it in ("stop every application", "strategy: plain", "accept_loss"))
        moved = ask(deployment, "failover", strategy="plain", accept_loss=True, timeout=10)
        said = f"{moved['msg']} {moved['notes']}"
        assert moved["outcome"] == "switched" or f"{old.address} cannot read the new master" in said, said
        assert not re.search(r"\d{4,} s|([3-9]|\d\d) of the replicas", said), said
        old.restart(new)
        deployment.wait_ready(60)
        assert deployment.master() is not old
        assert [node.command("DBSIZE") for node in deployment.nodes()] == [keys] * 3


def test_replica_in_protected_mode_blocks_switchover_with_working_remedy() -> None:
    """Redis 7.0 takes only 127.0.0.1 for its own host. The Sentinels come from other addresses."""
    with Deployment("redis-7.0", host=HOSTS, replicas=1, node_config=SAVING, **QUICK) as deployment:
        (replica,) = deployment.replicas()
        replica.command("CONFIG", "SET", "protected-mode", "yes")
        replica.command("CLIENT", "KILL", "TYPE", "normal")
        deployment.wait_for(lambda: ask(deployment, "failover", check_mode=True).get("failed"), 30, "a refusal")
        remedy = ask(deployment, "failover", check_mode=True)["remedy"]
        assert remedy.startswith(f"{replica.address} is in protected mode"), remedy
        assert findings(deployment, patience=0)["fit_replicas"]["remedy"] == remedy
        send(remedy, ["CONFIG SET protected-mode no", "CONFIG REWRITE"], [replica])
        deployment.wait_for(lambda: not findings(deployment), 30, "no finding")


@pytest.mark.parametrize("may_name", ["", "+client|setname"])
@pytest.mark.parametrize("server", servers(since="7"))
def test_outdated_sentinel_pass_is_reported_and_remedy_restores_failover(server: str, may_name: str) -> None:
    lines = [
        f"user default on nopass -@all allchannels +ping +publish {may_name}",
        *(f"user {name} on >{name}-secret allchannels +@all" for name in ("peer", "lab")),
        "sentinel sentinel-user peer",
        "sentinel sentinel-pass outdated",
    ]
    login = {"sentinel_username": "lab", "sentinel_password": "lab-secret"}
    with Deployment(server, sentinel_config=lines, sentinel_auth=("lab", "lab-secret"), **QUICK) as deployment:
        found = findings(deployment, **login)["sentinel_votes"]
        assert "user default may not ask" in found["detail"]
        assert "cannot replace a dead master" in found["detail"]
        send(
            found["remedy"],
            ["SENTINEL CONFIG SET sentinel-pass PASSWORD"],
            deployment.sentinels,
            PASSWORD="peer-secret",
        )
        for sentinel in deployment.sentinels:
            sentinel.restart()
        deployment.wait_ready(60)
        assert "sentinel_votes" not in findings(deployment, **login)
        assert_fails_over(deployment, [])


def test_status_never_claims_sentinel_reaches_newly_frozen_master() -> None:
    with Deployment("redis-7.0", replicas=1, down_after_ms=60_000) as deployment:
        deployment.master().pause()
        said = []

        def is_called_dead() -> bool:
            state = ask(deployment, "status_info", connect_timeout=0.3)["masters"]["mymaster"]["state"]
            said.append(state["detail"])
            return bool(state["name"] == "master_dead")

        deployment.wait_for(is_called_dead, 30, "a dead master")
        assert not [text for text in said if "reaches it" in text]
