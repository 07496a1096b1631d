# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The permissions in docs/reference/permissions.md are enough, and its tables say what is sent in which step.

If a permission is missing, the run names it before it changes anything.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.argspec import FAILOVER
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.connection_options import CONNECTION
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.read_connection import connection_options
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.read_move import failover_request
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.clock import Clock
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.connection import Client
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.pool import ConnectionPool
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.timeline import Timeline
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.context import Run
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.main import fail_over as run_to_the_end

from lab import Deployment, Process
from lab.checkout import CHECKOUT
from lab.runners.modules import run_module
from lab.servers.binaries import known_specs, specs_to_test

PAGE = (CHECKOUT / "docs/reference/permissions.md").read_text(encoding="utf-8")
FULL_NODE_USER, FULL_SENTINEL_USER, NODE_USER, SENTINEL_USER, SENTINELS_OWN_USER, REPLICAS_USER, PEER_USER = (
    line.split() for line in re.findall(r"^```text\nuser (.+)\n```$", PAGE, re.MULTILINE)
)
SELDOM = "+config|set"
"""A permission on the nodes that only some runs need: those that raise a priority or put it back, and those that fence Redis 6.0."""
NEWS = ("+psubscribe", "+publish")
"""Permissions on the Sentinels. Without them Sentinel promotes."""
DISPENSABLE = ("+sentinel|masters", "+sentinel|myid", "+client|id", "+client|kill")
"""Permissions on the Sentinels that a run can do without. The page says what changes then."""


def permissions(rules: list[str]) -> list[str]:
    return [rule for rule in rules if rule.startswith("+")]


@pytest.fixture(scope="module")
def deployment() -> Iterator[Deployment]:
    with Deployment(
        replicas=2,
        sentinels=3,
        down_after_ms=2000,
        node_config=[
            *(f"user {' '.join(rules)}" for rules in (SENTINELS_OWN_USER, REPLICAS_USER)),
            f"masteruser {REPLICAS_USER[0]}",
            "masterauth PASSWORD",
        ],
        sentinel_config=[
            f"user {' '.join(PEER_USER)}",
            f"sentinel sentinel-user {PEER_USER[0]}",
            "sentinel sentinel-pass PASSWORD",
        ],
        sentinel_master_config=[
            f"sentinel auth-user {{name}} {SENTINELS_OWN_USER[0]}",
            "sentinel auth-pass {name} PASSWORD",
        ],
    ) as running:
        running.ask_every_second()
        yield running


def allow(processes: list[Process], rules: list[str]) -> None:
    for process in processes:
        process.command("ACL", "SETUSER", rules[0], "reset", *rules[1:])


def fail_over(deployment: Deployment, **options: Any) -> dict[str, Any]:
    return run_module(
        "failover",
        sentinels=deployment.sentinel_addresses,
        master_name="mymaster",
        redis_username="failover",
        redis_password="PASSWORD",
        sentinel_username="failover",
        sentinel_password="PASSWORD",
        strategy="fenced",
        **options,
    )


@pytest.mark.parametrize("server", specs_to_test(*known_specs()))
def test_recommended_acl_lets_switchover_detect_user_missing_on_replica(server: str) -> None:
    users = {"node_config": [f"user {' '.join(FULL_NODE_USER)}"]}
    login = {"redis_username": "failover", "redis_password": "PASSWORD"}
    if server != "redis-6.0":
        users["sentinel_config"] = [f"user {' '.join(FULL_SENTINEL_USER)}"]
        login |= {"sentinel_username": "failover", "sentinel_password": "PASSWORD"}
    application = ["shop", "on", ">secret", "~*", "+@all"]
    with Deployment(server, replicas=1, sentinels=1, **users) as deployment, deployment.master().client() as client:
        options = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", **login}
        allow([deployment.master()], application)
        client.execute_command("AUTH", "shop", "secret")
        refused = run_module("failover", **options)
        assert (refused["outcome"], refused["error"]) == ("refused", "takeover_users"), refused["msg"]
        allow(deployment.replicas(), application)
        assert run_module("failover", **options)["outcome"] == "switched"


def test_the_lines_to_paste_include_the_minimal_ones() -> None:
    assert {*NODE_USER, "+acl|list", "+acl|dryrun"} <= set(FULL_NODE_USER)
    assert set(SENTINEL_USER) <= set(FULL_SENTINEL_USER)


@pytest.mark.timed
@pytest.mark.ci
def test_documented_minimal_acl_suffices_for_switchover(deployment: Deployment) -> None:
    allow(deployment.nodes(), NODE_USER)
    allow(deployment.sentinels, SENTINEL_USER)
    result = fail_over(deployment)
    assert (result["outcome"], result["lossless"], result["promotion"]) == ("switched", True, "program"), str(result)
    assert not [note for note in result["notes"] if "events" in note]
    deployment.wait_ready()


@pytest.mark.parametrize("missing", [rule for rule in permissions(NODE_USER) if rule != SELDOM])
def test_switchover_refuses_and_names_missing_node_permission(deployment: Deployment, missing: str) -> None:
    allow(deployment.nodes(), [rule for rule in NODE_USER if rule != missing])
    allow(deployment.sentinels, SENTINEL_USER)
    master = deployment.master().address
    result = fail_over(deployment)
    assert (result["outcome"], result["changed"]) == ("refused", False), str(result)
    assert result["error"] == "node_not_permitted", result["msg"]
    assert missing.strip("+").split("|")[-1] in result["msg"].lower(), result["msg"]
    assert deployment.master().address == master


@pytest.mark.timed
def test_config_set_permission_is_required_only_when_sentinel_must_promote_target(deployment: Deployment) -> None:
    deployment.wait_ready()
    allow(deployment.nodes(), [rule for rule in NODE_USER if rule != SELDOM])
    allow(deployment.sentinels, SENTINEL_USER)
    target, sibling = deployment.replicas()
    refused = fail_over(deployment, target=target.address, promotion="sentinel")
    assert (refused["outcome"], refused["error"], refused["changed"]) == ("refused", "node_not_permitted", False)
    assert sibling.address in refused["msg"]
    assert "CONFIG SET" in refused["msg"]
    result = fail_over(deployment, target=deployment.replicas()[0].address)
    assert (result["outcome"], result["lossless"], result["promotion"]) == ("switched", True, "program"), str(result)


@pytest.mark.parametrize(
    "missing",
    [rule for rule in permissions(SENTINEL_USER) if rule not in (*NEWS, *DISPENSABLE)],
)
def test_switchover_refuses_and_names_missing_sentinel_permission(deployment: Deployment, missing: str) -> None:
    allow(deployment.nodes(), NODE_USER)
    allow(deployment.sentinels, [rule for rule in SENTINEL_USER if rule != missing])
    result = fail_over(deployment)
    assert (result["outcome"], result["changed"]) == ("refused", False), str(result)
    assert result["error"] == "sentinel_not_permitted", result["msg"]
    assert missing.strip("+").split("|")[-1] in result["msg"].lower(), result["msg"]


@pytest.mark.parametrize("missing", [*NEWS, "allchannels"])
def test_promotion_is_left_to_sentinel_without_pubsub_permissions(deployment: Deployment, missing: str) -> None:
    deployment.wait_ready()
    allow(deployment.nodes(), NODE_USER)
    allow(deployment.sentinels, [rule for rule in SENTINEL_USER if rule != missing])
    result = fail_over(deployment)
    assert (result["outcome"], result["lossless"], result["promotion"]) == ("switched", True, "sentinel"), str(result)
    assert any(sentinel.address in result["promotion_reason"] for sentinel in deployment.sentinels)
    without_events = [note for note in result["notes"] if "subscribing to its events failed" in note]
    assert len(without_events) == (0 if missing == "+publish" else 3)
    # A Sentinel that has just heard of the new master first has to connect to the replicas again.
    deployment.wait_ready()
    refused = fail_over(deployment, promotion="program")
    assert (refused["outcome"], refused["error"]) == ("refused", "news_closed"), str(refused)


@pytest.mark.parametrize("missing", DISPENSABLE)
@pytest.mark.timed
def test_switchover_succeeds_without_optional_sentinel_permissions(deployment: Deployment, missing: str) -> None:
    deployment.wait_ready()
    allow(deployment.nodes(), NODE_USER)
    allow(deployment.sentinels, [rule for rule in SENTINEL_USER if rule != missing])
    result = fail_over(deployment)
    assert (result["outcome"], result["lossless"], result["promotion"]) == ("switched", True, "program"), str(result)
    listed = run_module(
        "topology_info",
        sentinels=deployment.sentinel_addresses,
        sentinel_username="failover",
        sentinel_password="PASSWORD",
    )
    assert listed.get("failed", False) == (missing == "+sentinel|masters"), listed
    assert ("masters" in listed.get("msg", "")) == (missing == "+sentinel|masters"), listed


def test_documented_acls_suffice_for_automatic_sentinel_failover(deployment: Deployment) -> None:
    deployment.wait_ready()
    for sentinel in deployment.sentinels:
        # Sentinel makes a returning master a replica only after it has seen it as a master for four times the publish-period.
        sentinel.command("SENTINEL", "DEBUG", "publish-period", "200")
    dead = deployment.master()
    dead.kill()
    others = [node for node in deployment.nodes() if node is not dead]
    deployment.wait_for(lambda: any(deployment.roles()[node] == "master" for node in others), 30, "another master")
    dead.restart()
    deployment.wait_ready(60)
    refused = [
        entry
        for process in deployment.processes
        for entry in process.command("ACL", "LOG")
        if of_sentinel_or_replica(entry)
    ]
    assert not refused


def test_module_promotes_replica_when_acl_denies_slaveof_to_sentinel(deployment: Deployment) -> None:
    """Sentinel does not notice that the node has refused its order. It would wait for failover-timeout, and writes would stand still as long."""
    deployment.wait_ready()
    allow(deployment.nodes(), NODE_USER)
    allow(deployment.sentinels, SENTINEL_USER)
    allow(deployment.nodes(), [rule for rule in SENTINELS_OWN_USER if rule != "+slaveof"])
    result = fail_over(deployment, promotion="sentinel")
    allow(deployment.nodes(), SENTINELS_OWN_USER)
    assert (result["outcome"], result["lossless"]) == ("switched", True), str(result)
    assert result["write_gap_ms"] < 10_000
    assert any("in time, so this run did" in note for note in result["notes"])


def of_sentinel_or_replica(entry: Any) -> bool:
    fields = entry if isinstance(entry, dict) else dict(zip(entry[::2], entry[1::2], strict=True))
    return fields["username"] in {SENTINELS_OWN_USER[0], REPLICAS_USER[0], PEER_USER[0]}


ALL_NODES = frozenset({"old master", "new master", "others"})
ALL_SENTINELS = frozenset({"0", "1", "2"})
MOST_RUNS = 5
TRIED = "tried"
"""Stands in place of the phase for commands that a run has only queued in MULTI and then discarded."""
Steps = dict[tuple[str, str, str], frozenset[str]]
"""Kind of server, command and phase -> the servers that got the command. Nodes go by their part in the move, Sentinels by their number."""


@pytest.fixture(scope="module")
def sent() -> Steps:
    """What three undisturbed runs send: a usual one, one in which Sentinel promotes, and one on Redis 6.0, which is fenced by settings."""
    runs = [undisturbed_run(None), undisturbed_run(None, promotion="sentinel"), undisturbed_run("redis-6.0")]
    return {key: frozenset().union(*(run.get(key, ()) for run in runs)) for key in {key for run in runs for key in run}}


def undisturbed_run(spec: str | None, promotion: str = "auto") -> Steps:
    """What a run sends in which one trigger is enough, and in which the program or Sentinel promotes as `promotion` says.

    On a machine that is too slow for that, the run is repeated.
    """
    wanted = ["program" if promotion == "auto" else promotion]
    ways: list[list[str]] = []
    for _turn in range(MOST_RUNS):
        result, steps = watched_run(spec, promotion)
        triggers = [entry for entry in result["timeline"] if entry["kind"] == "triggered"]
        ways.append([result["promotion"]] * len(triggers))
        if ways[-1] == wanted:
            assert (result["outcome"], result["lossless"]) == ("switched", True), str(result)
            return steps
    raise AssertionError(f"who promoted in each run: {ways}")


def watched_run(spec: str | None, promotion: str = "auto") -> tuple[dict[str, Any], Steps]:
    """Run the failover as the collection's user, on nodes that permit exactly what the page says. Returns the result, and what the run sent."""
    steps: dict[tuple[str, str, str], set[str]] = {}
    users = [f"user {' '.join(rules)}" for rules in (NODE_USER, REPLICAS_USER)]
    node_config = [*users, f"masteruser {REPLICAS_USER[0]}", "masterauth PASSWORD"]
    with (
        Deployment(spec, replicas=2, sentinels=3, node_config=node_config) as deployment,
        pytest.MonkeyPatch.context() as patch,
    ):
        old_master, (new_master, other) = deployment.master(), deployment.replicas()
        parts = {old_master.address: "old master", new_master.address: "new master", other.address: "others"}
        numbers = {sentinel.address: str(number) for number, sentinel in enumerate(deployment.sentinels)}
        options = {
            **{name: option.get("default") for name, option in {**CONNECTION, **FAILOVER}.items()},
            "sentinels": deployment.sentinel_addresses,
            "master_name": "mymaster",
            "target": new_master.address,
            "strategy": "fenced",
            "promotion": promotion,
            "redis_username": NODE_USER[0],
            "redis_password": "PASSWORD",
        }
        clock = Clock()
        fleet = ConnectionPool(connection_options(options))
        run = Run(fleet, failover_request(options), clock, Timeline(clock))

        def note(address: Address, command: Sequence[object], phase: str) -> None:
            words = command[: 2 if command[0] in {"ACL", "CLIENT", "CONFIG", "MODULE", "SENTINEL"} else 1]
            kind, server = ("node", parts) if str(address) in parts else ("sentinel", numbers)
            steps.setdefault((kind, " ".join(map(str, words)), phase), set()).add(server[str(address)])

        exchange, listen = Client._send, ConnectionPool.listen

        def watched_exchange(client: Client, commands: list[tuple[object, ...]], *args: Any, **options: Any) -> Any:
            if client._access.username != REPLICAS_USER[0]:
                tried = commands[-1] == ("DISCARD",)
                for command in commands:
                    note(client.address, command, TRIED if tried and command != ("DISCARD",) else run.record.step)
            return exchange(client, commands, *args, **options)

        def watched_listen(fleet: ConnectionPool, address: Address, *args: Any) -> None:
            note(address, ("PSUBSCRIBE", "*"), run.record.step)
            listen(fleet, address, *args)

        patch.setattr(Client, "_send", watched_exchange)
        patch.setattr(ConnectionPool, "listen", watched_listen)
        try:
            result = run_to_the_end(run)
        finally:
            fleet.close()
    return result, {key: frozenset(servers) for key, servers in steps.items()}


def documented(certain: bool) -> Steps:
    """What the page says is sent.

    Args:
        certain: Whether to return only what every undisturbed run sends, and not all that a run may send.
    """
    steps: dict[tuple[str, str, str], set[str]] = {}
    for kind, noun in (("node", "nodes"), ("sentinel", "Sentinels")):
        titles = (f"### The collection's user on the {noun}\n", f"### Commands sent to the {noun}\n")
        section = "\n".join(PAGE.split(title)[1].partition("\n### ")[0] for title in titles)
        everybody = ALL_NODES if kind == "node" else ALL_SENTINELS
        for commands, where, phases in re.findall(
            r"^\| (`.+?`) \| ([^|]+) \| ([^|]+) \| [^|]+ \|$", section, re.MULTILINE
        ):
            named = {name for name in where.split(", ") if not name.startswith("Redis")}
            assert named <= {
                *everybody,
                "all",
                "those that may lead",
                "the one that leads",
                "all but the one that leads",
            }, where
            # It is left to chance which Sentinel leads. So what only some Sentinels get may go to any of them, and is certain for none.
            servers = (
                everybody & named if named & ALL_NODES else everybody if certain <= ("all" in named) else frozenset()
            )
            for command in re.findall(r"`(.+?)`", commands):
                for phase in set(phases.split(", ")) - {"none"}:
                    if not certain or not phase.startswith("("):
                        steps.setdefault((kind, command, phase.strip("()")), set()).update(servers)
        for permission, phase in re.findall(r"^\| `\+(\w+(?:\\\|\w+)?)` \| .*?step (\w+)", section, re.MULTILINE):
            command = permission.replace("\\|", " ").upper()
            steps[kind, command, phase] = set(everybody if command != "ACL DRYRUN" else {"new master"})
    return {key: frozenset(servers) for key, servers in steps.items()}


def test_every_command_sent_by_switchover_is_documented(sent: Steps) -> None:
    said = documented(certain=False)
    surplus = {key: servers - said.get(key, frozenset()) for key, servers in sent.items() if key[2] != TRIED}
    assert {key: servers for key, servers in surplus.items() if servers} == {}


def test_every_command_documented_as_always_sent_is_sent(sent: Steps) -> None:
    said = documented(certain=True)
    assert {key: servers - sent[key] for key, servers in said.items() if key in sent and servers - sent[key]} == {}
    assert said.keys() - sent.keys() == set()


def test_every_required_node_command_is_permission_checked_on_all_nodes(sent: Steps) -> None:
    tried = {command: servers for (_kind, command, phase), servers in sent.items() if phase == TRIED}
    said = {command for kind, command, _phase in documented(certain=True) if kind == "node"}
    done_without = {"CLIENT HELP", "MODULE LIST", "ACL LIST", "ACL USERS", "ACL DRYRUN", "TIME"}
    assert tried.keys() | {"MULTI", "EXEC", "DISCARD"} == said - done_without
    assert set(tried.values()) == {ALL_NODES}
