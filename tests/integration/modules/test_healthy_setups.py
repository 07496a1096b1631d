# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Nodes that are set up alike get no finding and no note, whatever their users and settings are."""

from __future__ import annotations

import random
from collections.abc import Iterable
from contextlib import ExitStack, suppress
from typing import Any

import pytest
import redis

from lab import Deployment
from lab.errors import LabError
from lab.runners.modules import run_module

CATEGORIES = (
    "read",
    "write",
    "connection",
    "dangerous",
    "admin",
    "keyspace",
    "string",
    "hash",
    "pubsub",
    "slow",
    "scripting",
)
COMMANDS = (
    "keys",
    "flushall",
    "flushdb",
    "info",
    "get",
    "set",
    "del",
    "scan",
    "eval",
    "sort",
    "time",
    "config",
    "client",
    "hset",
    "publish",
)
SUBCOMMANDS = ("config|get", "config|set", "client|list", "client|setname", "client|id", "acl|whoami", "script|load")
SETTINGS = {
    "maxmemory": ("0", "200mb", "1gb"),
    "maxmemory-policy": ("noeviction", "allkeys-lru", "volatile-ttl"),
    "notify-keyspace-events": ("", "KEA", "Ex", "gKx"),
    "timeout": ("0", "300"),
    "tcp-keepalive": ("60", "300"),
    "maxclients": ("500", "900"),
    "save": ("", "3600 1", "900 1 300 10"),
    "appendfsync": ("everysec", "no"),
    "hz": ("10", "20"),
    "lazyfree-lazy-eviction": ("yes", "no"),
    "repl-backlog-size": ("1mb", "64mb"),
    "repl-diskless-sync": ("yes", "no"),
    "slowlog-log-slower-than": ("1000", "10000"),
    "client-output-buffer-limit": ("pubsub 32mb 8mb 60", "pubsub 64mb 16mb 30"),
    "min-replicas-to-write": ("0", "1"),
    "replica-priority": ("10", "100"),
}


def rules(chance: random.Random, version: tuple[int, int, int]) -> list[str]:
    """Rules for keys and commands. Before Redis 7.0 a subcommand can only be granted, and only if its command is not."""
    names = [
        *chance.sample([f"@{it}" for it in CATEGORIES], chance.randint(1, 4)),
        *chance.sample(COMMANDS, chance.randint(2, 9)),
    ]
    commands = [chance.choice("+-") + name for name in names]
    for name in chance.sample(SUBCOMMANDS, chance.randint(0, 3)):
        commands += [chance.choice("+-") + name] if version >= (7, 0, 0) else [f"-{name.partition('|')[0]}", f"+{name}"]
    if version >= (7, 0, 0):
        chance.shuffle(commands)
    return [*chance.choice((["~*"], ["~app:*", "~cache:*"])), chance.choice(("+@all", "-@all")), *commands]


def user(chance: random.Random, version: tuple[int, int, int]) -> list[str]:
    channels = [chance.choice(("allchannels", "resetchannels"))] if version >= (6, 2, 0) else []
    selectors = [f"({' '.join(rules(chance, version))})"] if version >= (7, 0, 0) and chance.random() < 0.4 else []
    return ["reset", "on", ">secret", *channels, *rules(chance, version), "+ping", *selectors]


def complaints(deployment: Deployment, **options: Any) -> list[Any]:
    """What stays wrong. A busy machine may delay a hello, but a difference between the nodes does not pass with time."""
    found: list[Any] = []

    def is_quiet() -> bool:
        found[:] = complaints_now(deployment, options)
        return not found or any("differs" in str(it) for it in found)

    with suppress(LabError):
        deployment.wait_for(is_quiet, 45, "a quiet status")
    return found


def complaints_now(deployment: Deployment, options: dict[str, Any]) -> list[Any]:
    """The findings of the status, and what a move would refuse or note."""
    asked = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", **options}
    plan = run_module("failover", **asked, check_mode=True)
    findings = run_module("status_info", **asked)["masters"]["mymaster"]["findings"]
    # Before Redis 6.2, that setting does lengthen the pause.
    is_old = deployment.server.version < (6, 2, 0)
    notes = [it for it in plan["notes"] if not (is_old and "over a second" in it and "min-replicas-to-write" in it)]
    return [*findings, *notes, *([plan["msg"]] if plan["outcome"] != "planned" else [])]


def complaints_by_seed(deployment: Deployment, seeds: Iterable[int]) -> dict[int, list[Any]]:
    found, master = {}, deployment.master()
    for seed in seeds:
        chance = random.Random(seed)
        users = {f"app{number}": user(chance, deployment.server.version) for number in range(3)}
        settings = {name: chance.choice(values) for name, values in SETTINGS.items()}
        for node in deployment.nodes():
            with node.client() as client:
                for name, words in users.items():
                    client.execute_command("ACL", "SETUSER", name, *words)
                for name, value in settings.items():
                    client.config_set(name, value)
        with ExitStack() as stack:
            for name in users:
                login: dict[str, Any] = {"username": name, "password": "secret", "protocol": 2}
                stack.enter_context(
                    redis.Redis(master.host, master.port, single_connection_client=True, **login)
                ).ping()
            found[seed] = complaints(deployment)
    return {seed: it for seed, it in found.items() if it}


@pytest.mark.timeout(600)
@pytest.mark.parametrize(
    ("server", "seeds"),
    [
        ("redis-6.0", 3),
        ("redis-7.0", 3),
        *((server, 50) for server in ("redis-6.0", "redis-6.2", "redis-7.0", "redis-8.2", "valkey-9.1")),
    ],
)
def test_identical_nodes_with_random_acl_users_and_settings_get_no_findings(server: str, seeds: int) -> None:
    with Deployment(server, down_after_ms=30_000) as deployment:
        assert complaints_by_seed(deployment, range(seeds)) == {}
        result = run_module("failover", sentinels=deployment.sentinel_addresses, master_name="mymaster")
        assert (result["outcome"], result["lossless"]) == ("switched", True), result["msg"]


PASSWORD = "a password"
SETUPS: dict[str, tuple[dict[str, Any], dict[str, Any]]] = {
    "one replica": ({"replicas": 1}, {}),
    "five Sentinels": ({"sentinels": 5}, {}),
    "append-only files": ({"node_config": ["appendonly yes", "save 3600 1"]}, {}),
    "a cache": ({"node_config": ["maxmemory 100mb", "maxmemory-policy allkeys-lru"]}, {}),
    "a backup replica": (
        {"replicas": 3, "node_config": lambda place: [f"replica-priority {0 if place.index == 3 else 100}"]},
        {},
    ),
    "a password": (
        {
            "node_config": [f'requirepass "{PASSWORD}"', f'masterauth "{PASSWORD}"'],
            "sentinel_master_config": [f'sentinel auth-pass {{name}} "{PASSWORD}"'],
            "node_auth": (None, PASSWORD),
        },
        {"redis_password": PASSWORD},
    ),
}


@pytest.mark.parametrize("server", ["redis-6.0", "redis-7.0", "valkey-9.1"])
@pytest.mark.parametrize("name", SETUPS)
def test_common_healthy_setup_gets_no_findings(name: str, server: str) -> None:
    setup, options = SETUPS[name]
    with Deployment(server, down_after_ms=30_000, **setup) as deployment:
        assert complaints(deployment, **options) == []
