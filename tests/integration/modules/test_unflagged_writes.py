# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""RediSearch 2 flags some writes as read-only, so no fence stops them. A small module stands in for it."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from lab import Deployment
from lab.faults.interrupted_run import run_failover_with_hooks
from lab.runners.modules import run_module
from lab.servers.loadable_modules import build_module

ADD_WORD = ("FT.DICTADD", "words", "word")


def with_search(folder: Path, flags: str = "readonly", server: str = "redis-7.0") -> Deployment:
    module = build_module(folder, "search", {"FT.DICTADD": flags, "FT.DICTDUMP": "readonly"})
    return Deployment(server, replicas=1, sentinels=1, node_config=[f"loadmodule {module}"])


def options(deployment: Deployment) -> dict[str, Any]:
    return {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster"}


@pytest.mark.parametrize("server", ["redis-7.0", "redis-6.2", "redis-8.2"])
def test_master_survives_an_unflagged_write_behind_the_fence(server: str, tmp_path: Path) -> None:
    with with_search(tmp_path, server=server) as deployment:
        old = deployment.master()
        old.command(*ADD_WORD)
        result = run_failover_with_hooks({"catch_up": lambda _run: old.command(*ADD_WORD)}, options(deployment))
        assert old.alive, old.log_text(100)
        assert (result["outcome"], result["plan"]["fence"]) == ("switched", "min_replicas"), result
        assert deployment.master().command("FT.DICTDUMP") == 2


@pytest.mark.ci
def test_switchover_is_not_lossless_if_the_demoted_master_acknowledges_a_write(tmp_path: Path) -> None:
    with with_search(tmp_path) as deployment:
        old = deployment.master()
        old.command(*ADD_WORD)
        result = run_failover_with_hooks({"settle": lambda _run: old.command(*ADD_WORD)}, options(deployment))
        assert (old.command("FT.DICTDUMP"), deployment.master().command("FT.DICTDUMP")) == (2, 1)
    assert (result["outcome"], result["lossless"]) == ("switched", False), result
    assert "FT.DICTADD" in result["lossless_reason"]


@pytest.mark.parametrize(
    ("flags", "rule", "fence", "note"),
    [
        ("readonly", "+@all", "min_replicas", "refused, not paused"),
        ("write", "+@all", "pause", ""),
        ("write", "-command", "min_replicas", "refused, not paused"),
        ("readonly", "-config|set", "pause", "warning: "),
    ],
)
def test_switchover_is_lossless_if_the_command_was_only_used_earlier(
    flags: str, rule: str, fence: str, note: str, tmp_path: Path
) -> None:
    with with_search(tmp_path, flags) as deployment:
        old = deployment.master()
        old.command("ACL", "SETUSER", "default", rule)
        old.command("FT.DICTDUMP")
        assert run_module("failover", check_mode=True, **options(deployment))["plan"]["fence"] == "pause"
        old.command(*ADD_WORD)
        result = run_module("failover", **options(deployment))
    assert (result["outcome"], result["lossless"], result["plan"]["fence"]) == ("switched", True, fence), result
    assert [note in it for it in result["notes"] if "FT.DICTADD" in it] == [True] * bool(note)


@pytest.mark.parametrize("rule", ["+@all", "-command"])
def test_writes_pause_after_an_alias_update_on_redis_8(rule: str, tmp_path: Path) -> None:
    commands = {"FT.ALIASUPDATE": "write deny-oom", "_FT.ALIASUPDATE": "write deny-oom internal"}
    module = build_module(tmp_path, "search", commands, version=80200)
    with Deployment("redis-8.2", replicas=1, sentinels=1, node_config=[f"loadmodule {module}"]) as deployment:
        old = deployment.master()
        old.command("ACL", "SETUSER", "default", rule)
        assert old.command("FT.ALIASUPDATE", "products", "v2") == 1
        update = {"fence": lambda _run: old.command("FT.ALIASUPDATE", "products", "v3")}
        result = run_failover_with_hooks(update, options(deployment))
        assert deployment.master().command("FT.ALIASUPDATE") == 2
    assert (result["outcome"], result["lossless"], result["plan"]["fence"]) == ("switched", True, "pause"), result
    assert not [it for it in result["notes"] if "FT.ALIASUPDATE" in it]
