# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Sentinels that refuse the hello messages of a recovery, and the remedy that finishes it."""

from __future__ import annotations

import json
import re
import shlex
import shutil
from collections.abc import Sequence
from typing import Any

import pytest

from lab import Deployment, Process
from lab.faults.broken_deployments import DOWN_AFTER_MS, start_as_master_or_replica, write_keys
from lab.faults.latency import LatencyProxy, ProxiedConnection, TrafficHook
from lab.faults.outages import kill_master_and_await_failover, on_every_version
from lab.runners.modules import run_module
from lab.runners.remedies import first_printed_command
from lab.servers.files import edit_config_file
from lab.servers.queries import NAME, keys_of, reported_master, sentinel_master_entry

PASSWORD = "Secret-0f-the-nodes"
SETTINGS = re.compile(rf"^sentinel (?!known-|\S+-epoch|monitor)\S+ {NAME} .*", re.MULTILINE)


class Refusal(TrafficHook):
    """Moves each message that begins with `start` to another channel, so that Sentinel answers with an error."""

    def __init__(self, start: bytes) -> None:
        self._pattern = re.compile(rb"__sentinel__:hello(?=\r\n\$\d+\r\n" + re.escape(start) + b")")

    def request(self, link: ProxiedConnection, data: bytes) -> bool:
        link.to_server.pieces.append((0.0, self._pattern.sub(b"__sentinel__:other", data)))
        return False


def with_password(spec: str | None, *sentinel_lines: str) -> Deployment:
    return Deployment(
        spec,
        down_after_ms=DOWN_AFTER_MS,
        node_config=[f"requirepass {PASSWORD}", f"masterauth {PASSWORD}"],
        node_auth=(None, PASSWORD),
        sentinel_master_config=[f"sentinel auth-pass {{name}} {PASSWORD}", *sentinel_lines],
    )


def settings_of(sentinel: Process) -> set[str]:
    sentinel.command("SENTINEL", "FLUSHCONFIG")
    return {sentinel_master_entry(sentinel)["quorum"], *SETTINGS.findall(sentinel.config_path.read_text())}


def named_in(deployment: Deployment, text: str) -> list[Process]:
    return [sentinel for sentinel in deployment.sentinels if sentinel.address in text]


def edit_files(sentinels: Sequence[Process], sentence: str) -> None:
    (address,) = re.findall(rf"put (\S+ \d+) into the `sentinel monitor` line of {NAME}", sentence)
    for sentinel in sentinels:
        text = re.sub(rf"(?m)^(sentinel monitor {NAME}) \S+ \d+", rf"\1 {address}", sentinel.config_path.read_text())
        sentinel.config_path.write_text(text)
        edit_config_file(sentinel, re.findall(r"delete its `(.*?)` lines", sentence))


def restore(deployment: Deployment, copied: dict[Process, list[tuple[str, str]]]) -> None:
    # A person is slower than the Sentinels, which have connected without the password by then.
    deployment.wait_for(lambda: "NOAUTH" in str(deployment.master().command("INFO", "errorstats")), 30, "NOAUTH")
    for sentinel, lines in copied.items():
        for option, value in lines:
            sentinel.command("SENTINEL", "SET", NAME, option, *shlex.split(value))


def follow(deployment: Deployment, remedy: str) -> None:
    """Do what each sentence says, in their order."""
    copied: dict[Process, list[tuple[str, str]]] = {}
    stopped: list[Process] = []
    for sentence in remedy.partition("To finish")[0].split(". "):
        named = named_in(deployment, sentence)
        if "copy any" in sentence:
            lines = rf"(?m)^sentinel ({'|'.join(re.findall(r'[a-z]+-[a-z]+', sentence))}) {NAME} (.*)"
            copied = {it: re.findall(lines, it.config_path.read_text()) for it in deployment.sentinels if it.alive}
        for sentinel, command in ((it, found) for it in named for found in re.findall("`(SENTINEL .*?)`", sentence)):
            sentinel.command(*command.split())
        if "Restore" in sentence:
            restore(deployment, copied)
        for sentinel in named * ("stop all of" in sentence):
            sentinel.stop()
            stopped.append(sentinel)
        if "`sentinel monitor` line" in sentence:
            edit_files(named or stopped, sentence)
        for sentinel in stopped * (sentence == "Then start them"):
            sentinel.start()


def assert_remedy_finishes(
    deployment: Deployment, absent: Sequence[Process] = (), spoiler: TrafficHook | None = None
) -> dict[str, Any]:
    """Recover from a dead master through a proxy that spoils the hellos, follow the remedy, and return the first result."""
    (a, b, c), sentinels = deployment.nodes(), deployment.sentinels
    keys = write_keys(deployment, a, "before", [b, c])
    sentinels[0].command("SENTINEL", "SET", NAME, "failover-timeout", 77_000, "parallel-syncs", 2, "quorum", 3)
    settings = list(map(settings_of, sentinels))
    for process in (a, *absent):
        process.kill()
    running = [sentinel.address for sentinel in sentinels if sentinel.alive]
    login: dict[str, Any] = {"redis_password": PASSWORD, "connect_timeout": 10}
    with LatencyProxy(running, 0) as proxy:
        proxy.tap, login["address_map"] = spoiler or Refusal(b"127."), proxy.address_map
        consent = {"target": b.address, "accept_loss": True}
        result = run_module("recover", sentinels=running, master_name=NAME, **consent, **login)
        assert (result["outcome"], result["error"]) == ("incomplete", "recovery_unfinished"), result["msg"]
        assert {reported_master(sentinel) for sentinel in sentinels if sentinel.alive} == {a.address}
        assert PASSWORD not in json.dumps(result)
        keys |= write_keys(deployment, b, "meanwhile", [c])

        follow(deployment, result["remedy"])

        module, options = first_printed_command(result["remedy"])
        finished = run_module(module, **{**options, **login})
    # The new master is held if it was ahead of its replica at the end, if only by a hello. The rerun ends that hold.
    outcome = {(): "unchanged", (b.address,): "switched"}[tuple(result["held"])]
    assert (finished["outcome"], finished["new_master"]["port"]) == (outcome, b.port), finished["msg"]
    assert finished["held"] == []
    assert f"Add `replicaof {b.host} {b.port}` to the configuration" in result["remedy"]
    start_as_master_or_replica(a, b)
    for sentinel in absent:
        sentinel.start()
    deployment.ask_every_second()
    deployment.wait_ready(90)
    assert (deployment.master(), keys_of(b), list(map(settings_of, sentinels))) == (b, keys, settings)
    return result


@pytest.mark.timeout(300)
@on_every_version
@pytest.mark.ci
def test_remedy_for_refused_hellos_finishes_recovery_and_keeps_sentinel_settings(spec: str) -> None:
    with with_password(spec) as deployment:
        assert ("SENTINEL MONITOR" in assert_remedy_finishes(deployment)["remedy"]) is (spec != "redis-6.2")


@pytest.mark.timeout(300)
@pytest.mark.parametrize("option", ["notification-script", "client-reconfig-script"])
def test_remedy_for_refused_hellos_avoids_sentinel_remove_when_scripts_are_configured(option: str) -> None:
    with with_password(None, f"sentinel {option} {{name}} {shutil.which('true')}") as deployment:
        assert "SENTINEL REMOVE" not in assert_remedy_finishes(deployment)["remedy"]


@pytest.mark.timeout(300)
def test_plan_warns_and_same_steps_finish_recovery_if_sentinels_refuse_every_message() -> None:
    with with_password(None) as deployment:
        result = assert_remedy_finishes(deployment, spoiler=Refusal(b""))
    assert "answered 'Only HELLO messages are accepted" in result["msg"]
    assert "+publish" not in result["remedy"]
    assert "refuses PUBLISH" in str(result["notes"])


@pytest.mark.timeout(400)
def test_sentinel_down_during_recovery_does_not_restore_old_master_on_return() -> None:
    with with_password(None) as deployment:
        a = deployment.master()
        for sentinel in deployment.sentinels:
            sentinel.stop()
            edit_config_file(sentinel, ["sentinel config-epoch", "sentinel current-epoch"])
            edit_config_file(sentinel, add=[f"sentinel config-epoch {NAME} 5", "sentinel current-epoch 5"])
            sentinel.start()
        deployment.wait_ready()
        assert_remedy_finishes(deployment, deployment.sentinels[2:])
        assert deployment.master() is not a
        keys = keys_of(deployment.master())
        deployment.sentinels[0].command("SENTINEL", "SET", NAME, "quorum", 2)
        assert keys_of(kill_master_and_await_failover(deployment, deployment.master())) == keys
