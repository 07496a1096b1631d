# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A held second master saves its data, and is released. hosts/test_second_master.py has the whole maintenance."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.hold import PLACEHOLDER_AUTH, Hold

from lab import Deployment, Process
from lab.runners.modules import run_module
from lab.servers.binaries import MAIN_SPECS, specs_to_test


@pytest.fixture(params=specs_to_test(*MAIN_SPECS))
def held(request: pytest.FixtureRequest) -> Iterator[Process]:
    with Deployment(request.param, replicas=1, sentinels=0) as deployment:
        master, node = deployment.nodes()
        master.command("SET", "key", 1)
        deployment.wait_for(lambda: node.command("EXISTS", "key"), 30, "the key")
        node.command("CONFIG", "SET", "masteruser", Hold("", 100).marker)
        node.command("CONFIG", "SET", "masterauth", PLACEHOLDER_AUTH)
        node.command("CLIENT", "KILL", "TYPE", "master")
        yield node


def errand(node: Process, **holds: Any) -> dict[str, Any]:
    return run_module("wait_for_servers", sentinels=[node.address], timeout=30, _holds=holds)


def test_node_that_is_saving_and_serves_no_stale_data_saves_all_the_same(held: Process) -> None:
    held.command("CONFIG", "SET", "rdb-key-save-delay", 1_000_000)
    held.command("BGSAVE")
    held.command("CONFIG", "SET", "replica-serve-stale-data", "no")
    (saved,) = errand(held, file="none", known=[held.address])["held"]
    assert not saved.get("fault")
    assert b"key" in Path(saved["file"]).read_bytes()
    assert held.command("CONFIG", "GET", "replica-serve-stale-data") == ["replica-serve-stale-data", "no"]
    released = errand(held, run_ids={held.address: saved["run_id"]})
    assert (released["faults"], released["unsaved"]) == ({held.address: ""}, {})


def test_release_that_does_not_reach_the_file_is_reported(held: Process) -> None:
    held.config_path.unlink()
    held.config_path.mkdir()
    released = errand(held, run_ids={held.address: held.command("INFO")["run_id"]})
    assert (released["faults"], list(released["unsaved"])) == ({held.address: ""}, [held.address])
